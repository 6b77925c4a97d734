#!/usr/bin/env bash
# Replaces a region's outdated pods one at a time, in the order given. It runs in a pod.
#
#   rollout.sh DOMAIN POD=REVISION...
#
# It evicts them, so the disruption budget holds it back while any other pod is not ready.
set -euo pipefail
readonly domain=$1 account=/var/run/secrets/kubernetes.io/serviceaccount
shift
host=$KUBERNETES_SERVICE_HOST
[[ $host != *:* ]] || host="[$host]"
pods=https://$host:$KUBERNETES_SERVICE_PORT/api/v1/namespaces/$(< $account/namespace)/pods

# ask PATH [OPTION...]: the token is read each time, because Kubernetes renews it.
ask() {
  echo "Authorization: Bearer $(< $account/token)" |
    curl --silent --show-error --fail-with-body --max-time 10 --cacert $account/ca.crt \
      --header @- "${@:2}" "$pods/$1?pretty=false"
}

# look POD REVISION: sets state to absent, current or outdated, and is_ready and uid.
look() {
  local pod
  state=absent is_ready=no
  pod=$(ask "$1") && [[ $pod != *'"deletionTimestamp":'* ]] || return 0
  state=outdated
  [[ $pod != *"\"meridian/revision\":\"$2\""* ]] || state=current
  [[ $pod != *'"ready":true'* ]] || is_ready=yes
  [[ $pod =~ \"uid\":\"([^\"]+)\" ]] && uid=${BASH_REMATCH[1]}
}

# evict POD: only the pod that was last looked at, not one that has replaced it since.
evict() {
  local answer
  if answer=$(ask "$1/eviction" --header 'Content-Type: application/json' --data "{
      \"apiVersion\": \"policy/v1\", \"kind\": \"Eviction\", \"metadata\": {\"name\": \"$1\"},
      \"deleteOptions\": {\"preconditions\": {\"uid\": \"$uid\"}}}" 2>&1); then
    echo "evicted $1"
  else
    echo "$1 cannot be evicted yet: $answer"
  fi
}

# This route also needs a quorum for every partition. The request carries no secret.
has_quorums() {
  curl --silent --fail --insecure --max-time 5 --output /dev/null "https://$1.$domain:7101/ready"
}

# Outdated pods that are not ready go first and together, since they would hold back all others.
pending=()
for target in "$@"; do
  look "${target%=*}" "${target#*=}"
  [[ $state == current ]] || pending+=("$target")
  if [[ $state == outdated && $is_ready == no ]]; then evict "${target%=*}"; fi
done

for target in "${pending[@]}"; do
  name=${target%=*}
  until look "$name" "${target#*=}" && [[ $state == current && $is_ready == yes ]] &&
    has_quorums "$name"; do
    if [[ $state == outdated ]]; then evict "$name"; fi
    sleep 2
  done
  echo "$name is ready"
done
echo "all pods are current"

apiVersion: v2
name: meridian
description: One region of Meridian, an active-active key-value store
version: 0.6.0
appVersion: 0.6.0
kubeVersion: ">=1.27.0-0"

#include "local/replica/key_buckets.h"

#include <utility>

#include "base/check.h"

namespace meridian::local {

std::optional<TokenSpan> KeyBuckets::NextSpan(Token from) const {
  const auto at = std::ranges::lower_bound(buckets_, from.value & ~mask_, {}, &Bucket::first);
  return at == buckets_.end() ? std::nullopt : std::optional(SpanAt(at->first));
}

KeyBuckets::Bucket& KeyBuckets::At(Token token) {
  const std::uint64_t first = token.value & ~mask_;
  const auto at = std::ranges::lower_bound(buckets_, first, {}, &Bucket::first);
  if (at != buckets_.end() && at->first == first) return *at;
  return *buckets_.insert(at, {{}, false, first});
}

void KeyBuckets::Assign(Bucket& bucket, const KeyFigures& figures) {
  keys_ = keys_ - bucket.keys + figures.keys;
  expiring_ = expiring_ - bucket.expiring + figures.expiring;
  due_ms_ = std::min(due_ms_, figures.due_ms);
  bucket = {figures, bucket.is_stale, bucket.first};
}

void KeyBuckets::Add(Token token, const KeyFigures& key) {
  Bucket& bucket = At(token);
  KeyFigures sum = key;
  sum.Merge(bucket);
  Assign(bucket, sum);
}

bool KeyBuckets::Replace(Token token, const KeyFigures& before, const KeyFigures& after,
                         std::uint64_t now_ms) {
  Bucket& bucket = At(token);
  if (bucket.is_stale || bucket.has_elements || bucket.due_ms <= now_ms) return false;
  if (bucket.keys < before.keys || bucket.expiring < before.expiring) return false;
  KeyFigures sum = after;
  if (mask_ != 0) {
    sum.Merge({bucket.due_ms, bucket.keys - before.keys, bucket.expiring - before.expiring});
  } else if (bucket.keys != before.keys) {
    return false;  // Two keys share the token, or the disk has lost the row.
  }
  Assign(bucket, sum);
  return true;
}

std::size_t KeyBuckets::MarkStale(Bucket& bucket) {
  if (std::exchange(bucket.is_stale, true)) return 0;
  stale_.push_back(bucket.first);
  return 1;
}

std::size_t KeyBuckets::MarkStale(Token token) {
  return MarkStale(At(token));
}

std::size_t KeyBuckets::MarkStaleIn(TokenSpan span) {
  std::size_t marked = 0;
  auto at = std::ranges::lower_bound(buckets_, span.first.value & ~mask_, {}, &Bucket::first);
  for (; at != buckets_.end() && at->first <= span.last.value; ++at) marked += MarkStale(*at);
  return marked;
}

std::size_t KeyBuckets::MarkDue(std::uint64_t now_ms) {
  if (now_ms < due_ms_) return 0;
  std::size_t marked = 0;
  due_ms_ = UINT64_MAX;
  for (Bucket& bucket : buckets_) {
    if (bucket.due_ms <= now_ms) {
      marked += MarkStale(bucket);
    } else {
      due_ms_ = std::min(due_ms_, bucket.due_ms);
    }
  }
  return marked;
}

TokenSpan KeyBuckets::TakeStale() {
  const TokenSpan span = SpanAt(stale_.back());
  stale_.pop_back();
  return span;
}

std::uint32_t KeyBuckets::ExpiredIn(TokenSpan span, const KeyFigures& figures,
                                    std::uint64_t now_ms) {
  const Bucket& bucket = At(span.first);
  if (bucket.due_ms > now_ms) return 0;
  return std::min(bucket.keys - std::min(bucket.keys, figures.keys),
                  bucket.expiring - std::min(bucket.expiring, figures.expiring));
}

void KeyBuckets::Set(TokenSpan span, const std::optional<KeyFigures>& figures, bool is_stale) {
  Bucket& bucket = At(span.first);
  Assign(bucket, figures.value_or(KeyFigures{}));
  bucket.is_stale = is_stale;
  if (is_stale) {
    stale_.insert(stale_.begin(), bucket.first);
  } else if (!figures) {
    buckets_.erase(buckets_.begin() + (&bucket - buckets_.data()));
    if (buckets_.size() < buckets_.capacity() / 4) buckets_.shrink_to_fit();
  }
}

void KeyBuckets::Halve() {
  MERIDIAN_CHECK(size() > 1);
  for (const std::size_t most = buckets_.size() / 2; buckets_.size() > most;) {
    mask_ = mask_ << 1 | 1;
    std::size_t kept = 0;
    for (Bucket bucket : buckets_) {
      bucket.first &= ~mask_;
      if (kept == 0 || buckets_[kept - 1].first != bucket.first) {
        buckets_[kept++] = bucket;
        continue;
      }
      buckets_[kept - 1].Merge(bucket);
      if (bucket.is_stale) buckets_[kept - 1].is_stale = true;
    }
    buckets_.resize(kept);
  }
  buckets_.shrink_to_fit();
  stale_.clear();
  stale_.shrink_to_fit();
  for (const Bucket& bucket : buckets_) {
    if (bucket.is_stale) stale_.push_back(bucket.first);
  }
}

}  // namespace meridian::local

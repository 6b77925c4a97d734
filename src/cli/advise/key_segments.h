// Splits a key into the names that lead it, and the rest.
//
//     sess:Ab3-x9                                  sess:
//     celery-task-meta-5f0c7e1a-...                celery-  task-  meta-
//     :1:django.contrib.sessions.cachek3j9...      :1:  django.  contrib.  sessions.
//     user:12:settings                             user:
//
// A segment is a word with its separator. Whether something is one depends on no byte behind it. So
// all keys that begin with a chain of segments have that chain, and a prefix hides no key.

#pragma once

#include <vector>

#include "base/bytes.h"

namespace meridian::cli {

// Together they are printable, and shorter than a namespace's longest prefix.
std::vector<ByteView> SegmentsOf(ByteView key);
// Whether a programmer might have written this, and not a counter, a hash or a random source.
bool LooksLikeName(ByteView text);
// Whether the segment is a single digit, as the version in Django's ":1:" is.
bool IsVersionSegment(ByteView segment);

}  // namespace meridian::cli

// The traits of the kinds that requests and answers name, for layers that know only src/api.

#pragma once

#include "crdt/kind_traits.h"

namespace meridian::api {

using crdt::HasScores;
using crdt::TraitsOf;

}  // namespace meridian::api

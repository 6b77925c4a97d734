// Reads the XML of S3's replies.

#pragma once

#include <boost/property_tree/ptree.hpp>

#include "base/bytes.h"

namespace meridian::io {

using XmlTree = boost::property_tree::ptree;

// Returns an empty tree for what is not XML.
XmlTree ParseS3Xml(const Bytes& text);

}  // namespace meridian::io

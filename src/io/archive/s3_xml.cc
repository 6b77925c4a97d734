#include "io/archive/s3_xml.h"

#include <boost/property_tree/xml_parser.hpp>
#include <sstream>

namespace meridian::io {

XmlTree ParseS3Xml(const Bytes& text) {
  XmlTree tree;
  try {
    std::istringstream stream(text);
    boost::property_tree::read_xml(stream, tree);
  } catch (const boost::property_tree::xml_parser_error&) {
    return {};
  }
  return tree;
}

}  // namespace meridian::io

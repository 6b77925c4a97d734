// What a browser calls the place that a web page comes from: scheme, host and port, nothing else.
//
//     "https://app.example.com", "http://localhost:3000", "http://[::1]:8080"
//
// A topology lists those whose pages may use HTTP (`cors`). They are compared as text, so one that
// no browser would send must not be in the list: nobody would find out why it does not work.

#pragma once

#include <string>

namespace meridian::topology {

// What is wrong and what to write instead, for after the text itself; "" for a good one.
std::string ObjectionToWebOrigin(const std::string& text);

}  // namespace meridian::topology

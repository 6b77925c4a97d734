// Makes the calls of the conformance suite with the library for C++: README.md.

#include <cstdlib>
#include <iostream>
#include <nlohmann/json.hpp>

#include "api/pages.h"
#include "base/fail_stop.h"
#include "cli/home.h"
#include "client/blocking_client.h"

namespace meridian {
namespace {

using Json = nlohmann::ordered_json;

class Runner {
 public:
  Json Answer(const Json& request) {
    if (request.contains("client")) return Connect(request["client"]);
    request_ = request;
    Json returned;
    try {
      for (int left = request.value("repeat", 1); left > 0; --left) returned = Make();
    } catch (const api::ClientAnswer& failure) {
      return {{"error", failure.maybe ? "maybe" : api::CodeOf(failure.status)},
              {"message", failure.message}};
    }
    return {{"returned", returned}};
  }

 private:
  // To the region that is named first.
  Json Connect(const Json& told) {
    const topology::Topology topology = OrStop(cli::LoadTopology(std::getenv("MERIDIAN_TOPOLOGY")));
    const RegionId region = cli::RegionOrComplain(topology, told["regions"].begin().key())->id;
    client_ = OrStop(client::BlockingClient::Open(topology, {region}));
    timeout_ = std::chrono::milliseconds(told.value("timeout_ms", 5000));
    return Json::object();
  }

  template <class T = Bytes>
  T At(const char* path, T otherwise = {}) const {
    return request_.value(Json::json_pointer(path), otherwise);
  }

  api::ClientAnswer Do(const client::CallCommand& command) {
    api::ClientAnswer answer = client_->Do(command, timeout_);
    if (!answer.session.empty()) session_ = answer.session;
    if (answer.status > api::Status::kNotFound) throw answer;
    return answer;
  }
  template <class Page>
  Page PageOf(const client::CallCommand& command) {
    return OrStop(Decode<Page>(Do(command).values.at(0)));
  }

  Json Make() {
    api::OnKey on{At<Bytes>("/namespace/name", "default"), At("/on/0/1")};
    if (At<bool>("/session")) on.options.session = session_;
    const Bytes call = At("/call"), type = At("/on/0/0");
    const api::Kind kind = type == "set"   ? api::Kind::kSet
                           : type == "map" ? api::Kind::kMap
                                           : api::Kind::kCounter;
    if (call == "keys") return Keys(on.space);
    if (call == "clear") return PageOf<api::Cleared>(api::Clear{on, kind}).removed;
    if (call == "members" || call == "fields") return Names(on, kind);
    if (type == "counter" || At("/on/1/0") == "counter") {
      on.element = type == "map" ? api::FieldElement(At("/on/1/1")) : api::CounterElement();
      return Count(on, call);
    }
    const Bytes name = At("/arguments/0");
    if (type == "map" && call == "get") return Field(on, name);
    if (type.empty()) on.key = name;
    if (!type.empty())
      on.element = type == "map" ? api::FieldElement(name) : api::MemberElement(name);
    return OnRow(on, call);
  }

  Json OnRow(const api::OnKey& on, const Bytes& call) {
    const Bytes context = At("/options/context");
    if (call == "delete" || call == "remove") return Do(api::Delete{on, context}).context;
    if (call == "put" || call == "add") {
      return {{"context", Do(api::Put{on, At("/arguments/1"), context,
                                      1000 * At<std::uint64_t>("/options/expires_in")})
                              .context}};
    }
    const api::ClientAnswer found = Do(api::Get{on});
    if (call == "has") return !found.values.empty();
    if (call == "value_of") return found.values.size() == 1 ? Json(found.values[0]) : Json();
    return {{"values", found.values},
            {"context", found.context},
            {"expires_in", (found.expires_in_ms + 999) / 1000}};
  }

  Json Count(const api::OnKey& on, const Bytes& call) {
    const std::int64_t by = At("/arguments/0", 1);
    const Bytes id = At("/options/id");
    const api::ClientAnswer answer =
        call == "value" ? Do(api::GetCounter{on})
                        : Do(api::Increment{on, by, id.empty() ? id : "0." + id, 1, by});
    return answer.values.empty() ? 0 : std::stoll(answer.values[0]);
  }

  Json Field(const api::OnKey& on, const Bytes& name) {
    auto page = PageOf<api::ElementPage>(api::List{on, api::Kind::kMap, name, name + '\0'});
    page.elements.resize(1);
    return {{"values", page.elements[0].values}, {"count", page.elements[0].count.value_or(0)}};
  }

  Json Names(const api::OnKey& on, api::Kind kind) {
    Json names = Json::array();
    const api::List list{on, kind, At("/options/from"),         At("/options/to"),
                         {}, 1000, At<bool>("/options/reverse")};
    for (const auto& element : PageOf<api::ElementPage>(list).elements)
      names.push_back(element.name);
    return names;
  }

  Json Keys(const Bytes& space) {
    constexpr const char* kTypes[] = {"kv", "set", "map", "counter"};
    Json keys = Json::array();
    for (const auto& key : PageOf<api::KeyPage>(api::ListKeys{space, At("/options/prefix")}).keys) {
      keys.push_back(Json::array({key.key, Json::array()}));
      for (const api::Kind kind : key.kinds)
        keys.back()[1].push_back(kTypes[static_cast<int>(kind)]);
    }
    return keys;
  }

  std::unique_ptr<client::BlockingClient> client_;
  Duration timeout_{};
  Bytes session_{api::kNewSession};
  Json request_;
};

}  // namespace
}  // namespace meridian

int main() {
  meridian::Runner runner;
  for (std::string line; std::getline(std::cin, line);) {
    std::cout << runner.Answer(meridian::Json::parse(line)) << std::endl;
  }
}

// Makes one request to the node of all the steps on merged data that a connection has ready.
//
//     for (RequestGroup& group : GroupRequests(conversation.TakeRequests()))
//       ...AnswerGroup(conversation, now, group, body)
//
// Each step keeps its own room, order and outcome. Large steps travel alone, and so does any other
// request.

#pragma once

#include <memory>
#include <vector>

#include "redis/conversation.h"

namespace meridian::redis {

struct RequestGroup {
  std::shared_ptr<api::Exchange> exchange;  // That of a lone request is its own.
  std::vector<Conversation::Request> requests;
};

std::vector<RequestGroup> GroupRequests(std::vector<Conversation::Request> requests);
// `body` is what the node has answered to the group's exchange.
void AnswerGroup(Conversation& conversation, Moment now, const RequestGroup& group, ByteView body);

}  // namespace meridian::redis

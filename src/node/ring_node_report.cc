// What a node says of itself in /status and /metrics. Its parts add their own.

#include "local/admin/backup_age.h"
#include "node/ring_node.h"

namespace meridian::node {

api::Report RingNode::Describe() const {
  api::Report report("meridian_node_");
  DescribeSelf(report);
  DescribePrefetches(report);
  if (ring_.IsKnown() && ring_.HasSelf() && replica_.HasStarted()) {
    const api::ClientAnswer verdict = RegionAnswer();
    report.Show({"region_ready"}, verdict.status == api::Status::kOk);
    if (verdict.status != api::Status::kOk) report.Show({"why_region_not_ready"}, verdict.message);
  }
  local::DescribeBackups(local::BackupAgesOf(admin_log_, ring_.region().name, now_.wall),
                         ring_.topology(), ring_.region().id, report);
  report.Show({"problems"}, api::Report::Section{});
  health_.Describe(now_, ring_.topology().NameOf(ring_.self()), report);
  for (const local::Part* const part : parts_) part->Describe(now_, report);
  report.Gauge("problems", "How many problems this node reports to `meridian status`.",
               report.problems());
  return report;
}

void RingNode::DescribeSelf(api::Report& report) const {
  const bool is_ready = replica_.HasStarted();
  const DiskRoom room = options_.Room();
  const std::uint64_t dangling =
      catch_up_.counters().dangling + feed_.dangling() + sender_.dangling();
  std::uint64_t dots = 0;
  std::size_t actors = 0;
  for (const crdt::PartitionKey key : replica_.log().partitions()) {
    dots += replica_.log().Seen(key).Count();
    actors += replica_.log().Seen(key).entries().size();
  }
  report.Gauge("seen_vector_entries",
               "Entries of all seen vectors here: one per partition and start of a writer.",
               actors);
  report.Show({"name"}, ring_.topology().NameOf(ring_.self()));
  report.Show({"role"}, "node");
  report.Show({"region"}, ring_.region().name);
  report.Show({"ready"}, is_ready);
  report.Show({"clock", "now_ms"}, EpochMilliseconds(now_.wall));
  report.Show({"incarnation"}, replica_.actor().incarnation());
  report.Show({"partitions"}, replica_.log().partitions().size());
  report.Show({"mutations_seen"}, dots);
  report.Show({"dangling_log_rows"}, dangling);
  report.Show({"disk_room"}, NameOf(room));
  report.Show({"reads", "expired_requests_dropped"}, ages_.expired());
  report.Gauge("ready", "1 when the node has started.", is_ready ? 1 : 0);
  const api::ClientAnswer serves = ServesAnswer();
  report.Show({"serves"}, serves.status == api::Status::kOk);
  if (serves.status != api::Status::kOk) report.Show({"why_not"}, serves.message);
  report.Gauge("serves", "1 when requests at local_quorum would succeed here: what /ready says.",
               serves.status == api::Status::kOk ? 1 : 0);
  report.Gauge("disk_room",
               "0 plenty, 1 low: new values of clients are refused, 2 none: so are copies.",
               LevelOf(room));
  const DiskSpace space = options_.Space();
  if (space.all_bytes != 0) {
    report.Show({"disk", "free_bytes"}, space.free_bytes);
    report.Show({"disk", "all_bytes"}, space.all_bytes);
    report.Gauge("disk_free_bytes", "Free space of the file system that has the data.",
                 space.free_bytes);
    report.Gauge("disk_bytes", "All space of the file system that has the data.", space.all_bytes);
  }
  report.Counter("dangling_log_rows_total", "Log rows whose data row is missing.", dangling);
  report.Counter("corrupt_messages_total", "Messages that could not be decoded.",
                 corrupt_messages_);
  report.Counter("messages_refused_for_room_total", "Rows and digests not taken: the disk is full.",
                 refused_for_room_);
  report.Counter("requests_expired_total", "Requests of peers dropped: nobody waited any more.",
                 ages_.expired());
  const local::ReplicaCounters& rows = replica_.counters();
  report.Counter("rows_applied_total", "Rows that changed what is stored.", rows.rows_applied);
  report.Counter("rows_known_total", "Rows that brought nothing new.", rows.rows_known);
  report.Counter("conflicts_total",
                 "Writes that met a concurrent one in this node's copy of a row.", rows.conflicts);
  report.Counter("rows_refused_total", "Rows of partitions not held here.", rows.rows_refused);
  report.Counter("versions_dropped_total", "Received versions already overwritten here.",
                 rows.versions_dropped);
}

void RingNode::DescribePrefetches(api::Report& report) const {
  const Prefetches& prefetches = turn_.prefetches();
  report.Counter("prefetches_total", "Times that work was set aside while its rows were read.",
                 prefetches.ordered());
  report.Gauge("prefetches_open", "Of those, how many wait for the disk now.", prefetches.open());
  report.Gauge("disk_overloaded", "1 while requests are refused because the disk is behind.",
               prefetches.IsOverloaded() || options_.IsStalled() ? 1 : 0);
  report.Counter("messages_dropped_for_disk_total",
                 "Messages of peers that were dropped because the disk was behind.",
                 dropped_for_disk_);
}

}  // namespace meridian::node

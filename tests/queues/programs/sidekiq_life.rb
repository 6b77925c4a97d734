# Takes Sidekiq through the life cycles of its jobs and workers.
#
#     ruby sidekiq_life.rb PRODUCER_URL WORKER_URL

ENV["REDIS_URL"], WORKER_URL = ARGV
$stdout.sync = true

require "sidekiq/api"
require_relative "sidekiq_jobs"

def check(what, expected, found)
  abort "#{what}: #{found.inspect}, not #{expected.inspect}" unless expected == found
  puts what
end

def await(what, expected)
  deadline = Time.now + 90
  sleep 0.1 until (found = yield) == expected || Time.now > deadline
  check(what, expected, found)
end

def notes(list)
  Sidekiq.redis { |redis| redis.lrange("notes:#{list}", 0, -1) }
end

def start_worker(*options)
  spawn({"REDIS_URL" => WORKER_URL}, "sidekiq", "-r", "#{__dir__}/sidekiq_jobs.rb", *options, out: :err)
end

def exit_status(pid)
  Process.wait2(pid)[1].exitstatus
end

def administer_a_long_queue
  ids = Sidekiq::Client.push_bulk("class" => Note, "queue" => "bulk", "args" => (1..3000).map { |n| ["bulk", n] })
  queue = Sidekiq::Queue.new("bulk")
  check("a long queue is listed", ids.reverse, queue.map(&:jid))
  check("it has a latency", true, queue.latency > 0)
  check("a job is deleted from its middle", [true, 2999], [queue.find_job(ids[2800]).delete, queue.size])
  check("the statistics count it", 2999, Sidekiq::Stats.new.queues["bulk"])
  queue.clear
  check("it is cleared", [0, false], [queue.size, Sidekiq::Queue.all.map(&:name).include?("bulk")])
end

def administer_a_long_schedule
  ids = Sidekiq::Client.push_bulk("class" => Note, "args" => (1..2000).map { |n| ["moved", n] },
    "at" => (1..2000).map { |n| Time.now.to_f + 3600 + n })
  schedule = Sidekiq::ScheduledSet.new
  schedule.find_job(ids[700]).add_to_queue
  await("a scheduled job is found and run early", ["701"]) { notes("moved") }
  check("the others stay", 1999, schedule.size)
  schedule.clear
  check("the schedule is cleared", 0, schedule.size)
end

def fail_and_retry
  FailOnce.perform_async("retried")
  FailOnce.set(retry: 0).perform_async("dead")
  {"retried" => Sidekiq::RetrySet.new, "dead" => Sidekiq::DeadSet.new}.each do |list, set|
    await("a #{list} job keeps its error", ["the first try fails"]) { set.map { |job| job["error_message"] } }
    set.retry_all
    await("it runs again", [%w[try try], 0]) { [notes(list), set.size] }
  end
end

def rank_and_kill
  %w[low high low high].each { |queue| Note.set(queue: queue).perform_async("ranked", queue) }
  worker = start_worker("-q", "high", "-q", "low", "-c", "1")
  await("the first queue goes first", %w[high high low low]) { notes("ranked") }
  Process.kill("KILL", worker)
  Process.wait(worker)
  Hold.set(queue: "high").perform_async("interrupted")
  await("a killed worker takes no job", 1) { Sidekiq::Queue.new("high").size }
end

# With more threads, one that is still blocked could take the job again just before it is ended.
def interrupt
  worker = start_worker("-q", "high", "-t", "1", "-c", "1")
  await("the next worker takes it", ["began"]) { notes("interrupted") }
  Process.kill("TERM", worker)
  check("a job that outlasts the shutdown is put back", [0, [["interrupted"]]],
    [exit_status(worker), Sidekiq::Queue.new("high").map(&:args)])
end

def shut_down(worker)
  Hold.perform_async("held")
  await("a busy job is listed", true) do
    Sidekiq::Workers.new.any? { |_, _, work| work["payload"]["args"] == ["held"] }
  end
  Sidekiq::ProcessSet.new.find { |process| process["pid"] == worker }.stop!
  Sidekiq.redis { |redis| redis.set("release:held", 1) }
  check("a worker stops when told through Redis", [0, %w[began ended]], [exit_status(worker), notes("held")])
  check("it has signed off", false, Sidekiq::ProcessSet.new.any? { |process| process["pid"] == worker })
end

worker = start_worker
administer_a_long_queue
administer_a_long_schedule
Note.perform_in(1, "scheduled", "due")
Sidekiq::Client.push_bulk("class" => Note, "args" => (1..200).map { |n| ["many", n] })
await("each job runs once", (1..200).to_a) { notes("many").map(&:to_i).sort }
fail_and_retry
rank_and_kill
interrupt
await("a scheduled job runs", ["due"]) { notes("scheduled") }
shut_down(worker)
await("the statistics count the jobs", true) { Sidekiq::Stats.new.processed >= 207 }

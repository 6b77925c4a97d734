# Enqueues a Sidekiq job for each line of its input, and prints the node that it is connected to.
# The worker, which is this file too, finds its node in the same way.
#
#     ruby sentinel_sidekiq.rb SENTINEL_PORT...

require "sidekiq"

Redis.silence_deprecations = true
ENV["SENTINEL_PORTS"] ||= ARGV.join(" ")
sentinels = ENV["SENTINEL_PORTS"].split.map { |port| {host: "127.0.0.1", port: port.to_i} }
Sidekiq.redis = {url: "redis://mymaster", sentinels: sentinels, role: :master, reconnect_attempts: 100,
                 reconnect_delay: 0.2, reconnect_delay_max: 0.2}

class Done
  include Sidekiq::Worker

  def perform(job)
    Sidekiq.redis { |redis| redis.sadd?("done:sidekiq", job) }
  end
end

unless Sidekiq.server?
  $stdout.sync = true
  spawn("sidekiq", "-r", __FILE__, "-c", "2", in: :close, out: :err)
  $stdin.each_line do |job|
    Done.perform_async(job.strip)
    sleep 0.05 until Sidekiq.redis { |redis| redis.sismember("done:sidekiq", job.strip) }
    puts Sidekiq.redis { |redis| redis.info("server")["node"] }
  end
end

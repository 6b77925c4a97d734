# Keeps enqueuing Sidekiq jobs. Each prints the node of its producer and that of its worker.
#
#     ruby following.rb SETTINGS

require "sidekiq"

Redis.silence_deprecations = true
Sidekiq.logger = Sidekiq::Logger.new($stderr, level: :warn)
$stdout.sync = true
require(ENV["SETTINGS"] ||= ARGV.fetch(0))

def node = Sidekiq.redis { |redis| redis.info("server")["node"] }

class Report
  include Sidekiq::Worker
  sidekiq_options retry: false

  def perform(producer) = $stdout.write("#{producer} #{node}\n")
end

unless Sidekiq.server?
  spawn("sidekiq", "-r", __FILE__, "-c", "2")
  loop do
    sleep 0.2
    Report.perform_async(node)
  rescue Redis::BaseError => error
    warn error.inspect
  end
end

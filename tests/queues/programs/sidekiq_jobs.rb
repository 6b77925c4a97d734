# The jobs of sidekiq_life.rb. They report through Redis, as an application's jobs might.

require "sidekiq"

# Debian's Sidekiq is older than its Redis library, which would warn of that at each fetch.
Redis.silence_deprecations = true

class Note
  include Sidekiq::Worker

  def perform(list, word)
    Sidekiq.redis { |redis| redis.rpush("notes:#{list}", word) }
  end
end

class FailOnce
  include Sidekiq::Worker

  def perform(list)
    raise "the first try fails" if Sidekiq.redis { |redis| redis.rpush("notes:#{list}", "try") } == 1
  end
end

class Hold
  include Sidekiq::Worker

  def perform(list)
    Note.new.perform(list, "began")
    sleep 0.1 until Sidekiq.redis { |redis| redis.exists?("release:#{list}") }
    Note.new.perform(list, "ended")
  end
end

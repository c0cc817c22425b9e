# The jobs of the scenarios. Each appends to the list "done".
require 'sidekiq'

REDIS = { url: "redis://127.0.0.1:#{ENV.fetch('PORT')}/0" }.freeze
Sidekiq.configure_client { |config| config.redis = REDIS }
Sidekiq.configure_server do |config|
  config.redis = REDIS
  config[:poll_interval_average] = 0.2
end

class Mail
  include Sidekiq::Job

  def perform(name)
    Sidekiq.redis { |redis| redis.rpush('done', name) }
  end
end

# Fails until the key "gateway" exists.
class Charge < Mail
  sidekiq_options retry: 2
  sidekiq_retry_in { 3600 }

  def perform(name)
    raise 'gateway down' unless Sidekiq.redis { |redis| redis.get('gateway') }

    super
  end
end

# Hangs in its first attempt.
class Report < Mail
  def perform(name)
    attempt = Sidekiq.redis { |redis| redis.incr('attempts') }
    if attempt == 1
      puts 'job started'
      sleep
    end
    super("#{name} #{attempt}")
  end
end

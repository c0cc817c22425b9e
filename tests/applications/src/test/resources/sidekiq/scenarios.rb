# Usage: PORT=... ruby scenarios.rb SCENARIO
require_relative 'jobs'
require 'sidekiq/api'

def assert_equal(expected, actual)
  raise "expected #{expected.inspect}, but was #{actual.inspect}" unless expected == actual
end

# Polls until the block returns the value.
def await(expected)
  deadline = Time.now + 45
  sleep 0.05 until yield == expected || Time.now > deadline
  assert_equal expected, yield
end

def done = Sidekiq.redis { |redis| redis.lrange('done', 0, -1) }

def schedule
  Mail.perform_in(3600, 'later')
  Mail.perform_in(1, 'soon ✓')
  await(['soon ✓']) { done }
  assert_equal [['later']], Sidekiq::ScheduledSet.new.map(&:args)
  Sidekiq::ScheduledSet.new.first.reschedule(Time.now)
  await(['soon ✓', 'later']) { done }
  assert_equal [%w[critical default]], Sidekiq::ProcessSet.new.map(&:queues)
end

def retries
  id = Charge.perform_async('order')
  2.times do |count|
    await([[id, count, 'gateway down']]) do
      Sidekiq::RetrySet.new.map { |job| [job.jid, job['retry_count'], job['error_message']] }
    end
    Sidekiq::RetrySet.new.first.reschedule(Time.now)
  end
  await([id]) { Sidekiq::DeadSet.new.map(&:jid) }

  Sidekiq.redis { |redis| redis.set('gateway', 'up') }
  Sidekiq::DeadSet.new.find_job(id).retry
  await(['order']) { done }
  await([4, 3, 0]) { Sidekiq::Stats.new.then { |stats| [stats.processed, stats.failed, stats.dead_size] } }
end

def start_job = Report.perform_async('report')

def recover_job = await(['report 2']) { done }

def enqueue
  Mail.perform_bulk((1..200).map { |n| ["mail #{n}"] })
  Mail.set(queue: 'critical').perform_async('urgent')
  assert_equal({ 'default' => 200, 'critical' => 1 }, Sidekiq::Stats.new.queues)
end

def drain = await(['urgent'] + (1..200).map { |n| "mail #{n}" }) { done }

# What the web interface shows.
def metrics
  result = Sidekiq::Metrics::Query.new.for_job('Mail', minutes: 10).job_results.fetch('Mail')
  assert_equal 201, result.totals['p']
  assert_equal 201, result.hist.values.flatten.sum
  assert_equal [], %w[redis_version uptime_in_days connected_clients used_memory_human used_memory_peak_human] -
                   Sidekiq.default_configuration.redis_info.keys
end

send(ARGV.fetch(0))

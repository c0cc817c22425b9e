# The job of SentinelFailoverTest and, as a program, its producer.
require 'sidekiq'

Sidekiq.logger.level = Logger::WARN
$stdout.sync = true
eval(ENV.fetch('CONFIGURATION'))

class Numbered
  include Sidekiq::Job

  def perform(number)
    $stdout.write("performed #{number}\n")
  end
end

if $PROGRAM_NAME == __FILE__
  input = Thread.new { $stdin.read }
  (1..).each do |number|
    break unless input.alive?

    Numbered.perform_async(number)
    puts "acknowledged #{number}"
  rescue RedisClient::ConnectionError => e
    puts "refused #{number} #{e.inspect}"
  end
end

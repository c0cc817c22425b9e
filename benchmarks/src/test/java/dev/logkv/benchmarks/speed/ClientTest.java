package dev.logkv.benchmarks.speed;

import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.logkv.benchmarks.server.Connection;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class ClientTest {

    @Test
    void check_wrongLastReplyOfAPipeline_throws() throws IOException {
        Client client = answered("+OK\r\n".repeat(Client.PIPELINE - 1) + "$-1\r\n");
        client.send(Keyspace::set, Client.PIPELINE);

        assertThatIOException().isThrownBy(client::check).withMessageContaining("reply to SET");
    }

    @Test
    void check_aServerThatAnswersNonsense_throwsForEveryCommandOfTheMix() throws IOException {
        for (Traffic.Share share : Traffic.MIX.slice()) {
            Client client = answered("+nonsense\r\n");
            client.send(share.command(), Client.PIPELINE);

            assertThatIOException().isThrownBy(client::check).withMessageEndingWith(": nonsense");
        }
    }

    private static Client answered(String replies) {
        var in = new ByteArrayInputStream(replies.getBytes(StandardCharsets.US_ASCII));
        return new Client(new Connection(in, OutputStream.nullOutputStream()), new Keyspace(0, 10));
    }
}

package dev.logkv.benchmarks.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.logkv.testkit.ClusterStatus;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterClientTest {

    private static final String TRAILERS_OF_STREAM_3 = "000001 01 05 00000003 be";

    private static final String STATUS =
            """
            cluster id=c version=7 self=b shards=2
            member id=a port=7000 reachable=1 leaving=0
            member id=b port=7001 reachable=1 leaving=0
            shard index=0 first_slot=0 last_slot=8191 leader=b settled=1 assigned=a,b
            copy shard=0 member=a role=follower applied=8
            copy shard=0 member=b role=leader applied=9
            shard index=1 first_slot=8192 last_slot=16383 leader=a settled=1 assigned=a,b
            copy shard=1 member=a role=leader applied=5
            copy shard=1 member=b role=follower applied=4
            """;

    private final ByteBuffer out = ByteBuffer.allocate(1_024);

    @Test
    void resp_repliesArriveByteByByte_deliversEachOnce() throws IOException {
        byte[] input = "+OK\r\n$4\r\na\r\nb\r\n".getBytes(StandardCharsets.US_ASCII);

        assertThat(replies(new RespProtocol(out), input))
                .containsExactly("0 +OK", "1 $4\r\na\r\nb");
    }

    @Test
    void resp_errorReply_throws() {
        byte[] input = "-TRYAGAIN later\r\n".getBytes(StandardCharsets.US_ASCII);

        assertThatIOException()
                .isThrownBy(() -> replies(new RespProtocol(out), input))
                .withMessageContaining("TRYAGAIN");
    }

    @Test
    void etcd_messageInTwoFrames_endsWithTheValue() throws IOException {
        byte[] input =
                hex(
                        "000002 00 00 00000003 6162  000003 00 00 00000003 632001"
                                + TRAILERS_OF_STREAM_3);

        assertThat(replies(new EtcdProtocol(out), input)).containsExactly("1 abc");
    }

    @Test
    void etcd_trailersWithoutMessage_throws() {
        assertThatIOException()
                .isThrownBy(() -> replies(new EtcdProtocol(out), hex(TRAILERS_OF_STREAM_3)))
                .withMessage("etcd returned an error");
    }

    @Test
    void status_twoShards_givesLeadersSlotsAndOwnIndexes() throws IOException {
        var status = ClusterStatus.parse(STATUS);

        assertThat(status.leaderPort(0)).isEqualTo(7001);
        assertThat(List.of(status.shardOf(8191), status.shardOf(8192))).containsExactly(0, 1);
        assertThat(status.applied()).isEqualTo(Map.of(0, 9L, 1, 4L));
        assertThat(status.isSettled(2)).isTrue();
        assertThat(status.isSettled(3)).isFalse();
        assertThat(ClusterStatus.parse(STATUS.replace("follower", "learner")).isSettled(2))
                .isFalse();
    }

    /** Feeds the input one byte at a time. */
    private static List<String> replies(Protocol protocol, byte[] input) throws IOException {
        var replies = new ArrayList<String>();
        var in = ByteBuffer.allocate(input.length);
        for (byte next : input) {
            protocol.receive(
                    in.put(next).flip(),
                    (request, reply) ->
                            replies.add(request + " " + StandardCharsets.US_ASCII.decode(reply)));
            in.compact();
        }
        return replies;
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits.replace(" ", ""));
    }
}

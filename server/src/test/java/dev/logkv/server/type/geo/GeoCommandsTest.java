package dev.logkv.server.type.geo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import dev.logkv.server.type.Transcript;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the geospatial commands. The coordinates and distances are those of Redis 7.2. */
class GeoCommandsTest {
    @RegisterExtension final TestServer server = new TestServer();

    @Test
    void members_haveTheScoresAndPlacesOfRedis() {
        Transcript.expect(
                server,
                """
                GEOADD k 13.405 52.52 berlin 2.3522 48.8566 paris -0.1276 51.5072 london => :3
                ZSCORE k berlin => 3673983950397063
                GEOPOS k london none => [[-0.12760072946548462, 51.50720053692975853], *nil]
                GEOHASH k paris none => [u09tvw0f640, nil]
                GEODIST k berlin paris km => 877.7111
                GEODIST k berlin none => nil
                GEOADD k NX CH 1 1 berlin => :0
                GEOADD k XX CH 1 1 berlin 2 2 new => :1
                GEOADD k 1 1 new 1 86 pole => -ERR invalid longitude,latitude pair 1.000000,86.000000
                ZCARD k => :3
                """);
    }

    @Test
    void searches_sortCountAndStore() {
        Transcript.expect(
                server,
                """
                GEOADD k 13.405 52.52 berlin 2.3522 48.8566 paris -0.1276 51.5072 london => :3
                GEOSEARCH k FROMMEMBER paris BYRADIUS 300 mi DESC WITHDIST => [[london, 213.5204], [paris, 0.0000]]
                GEOSEARCH k FROMLONLAT 6 52 BYBOX 1200 200 km ASC => [london, berlin]
                GEORADIUS_RO k 10 50 2000 km COUNT 1 WITHCOORD WITHHASH => [[berlin, :3673983950397063, [13.40500205755233765, 52.51999907056681138]]]
                GEORADIUS_RO k 10 50 2000 km STORE out => -ERR syntax error
                GEORADIUSBYMEMBER k none 1 m => -ERR could not decode requested zset member
                GEORADIUSBYMEMBER k berlin 900 km STOREDIST out => :2
                ZRANGE out 877 878 BYSCORE => [paris]
                COMMAND GETKEYS GEORADIUS k 0 0 1 m STORE out => [k, out]
                GEOSEARCHSTORE k k FROMMEMBER london BYRADIUS 2000 km COUNT 2 => :2
                ZRANGE k 0 -1 => [london, paris]
                GEOSEARCHSTORE out none FROMMEMBER london BYRADIUS 1 m => :0
                EXISTS out => :0
                """);
    }

    @Test
    void store_withALargeCount_selectsWhatTheSortedReplyHas() {
        Transcript.fill(server, "GEOADD k", 1300, i -> i % 20 + " " + i % 7 + " m" + i);
        for (String options :
                List.of("5000 km COUNT 1001", "5000 km COUNT 1100 DESC", "500 km COUNT 1001")) {
            String search = " k FROMLONLAT 3 3 BYRADIUS " + options;
            List<String> sorted =
                    server.client().list((Object[]) ("GEOSEARCH" + search).split(" "));
            server.expect("GEOSEARCHSTORE out" + search, ":" + sorted.size());
            assertThat(Set.copyOf(server.client().list("ZRANGE", "out", 0, -1)))
                    .isEqualTo(Set.copyOf(sorted));
        }
    }
}

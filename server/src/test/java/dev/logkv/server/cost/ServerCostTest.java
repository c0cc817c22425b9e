package dev.logkv.server.cost;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Costs;
import dev.logkv.server.PortlessServer;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.FlushLog;
import dev.logkv.server.cost.CountedServer.Result;
import dev.logkv.server.cost.Family.Pipelined;
import dev.logkv.server.cost.RevertibleStore.Stored;
import dev.logkv.server.resp.Text;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Counts the bytes that each command on data appends to the log, the entries that it reads from the
 * store, and the threads that it starts. {@value Request#FILE} has the requests, and {@link
 * Families} the values on which they run. A pipeline's counts are those of all its requests. It
 * also counts what each type stores before and after an overwrite.
 */
@Tag("slow")
@Tag("portable")
class ServerCostTest {
    private static final int SHORT = 8;
    private static final Map<String, List<Request>> REQUESTS = Request.bySection();

    /** For each type, the requests that replace a part of a value by one of the same size. */
    private static final Map<String, List<String>> OVERWRITES =
            Map.of(
                    "strings", List.of("SETRANGE key 0 x"),
                    "hyperloglogs", List.of("PFADD key new"),
                    "hashes", List.of("HINCRBY key middle 1"),
                    "lists", List.of("LSET key 0 new"),
                    "sets", List.of("SREM key member", "SADD key new"),
                    "sorted sets", List.of("ZINCRBY key 5 member"),
                    "places", List.of("GEOADD key 1 1 member"),
                    "streams", List.of("XCLAIM key busy alice 0 member"),
                    "documents", List.of("JSON.NUMINCRBY key $[0] 1"),
                    "buckets", List.of("KV.PUT key member value"));

    /** It would log each {@code FLUSHDB} and {@code FLUSHALL} of a pipeline. */
    private static final Logger FLUSH_LOG = Logger.getLogger(FlushLog.class.getName());

    @BeforeAll
    static void silenceFlushLog() {
        FLUSH_LOG.setLevel(Level.OFF);
    }

    @AfterAll
    static void restoreFlushLog() {
        FLUSH_LOG.setLevel(null);
    }

    @Test
    void commandTable_eachCommandOnData_hasARequest() {
        CommandTable table = PortlessServer.declaredCommands();
        Set<Command> counted =
                pipelinedFamilies().stream()
                        .flatMap(ServerCostTest::pipelinedRequests)
                        .map(request -> table.find(words(request)))
                        .collect(Collectors.toSet());

        assertThat(
                        table.all().stream()
                                .filter(Command::usesOnlyItsCall)
                                // A request cannot name a cursor, whose id is random.
                                .filter(command -> !command.name().startsWith("ft.cursor"))
                                .filter(command -> !counted.contains(command))
                                .map(Command::usage))
                .as(
                        "commands without a request that runs in a pipeline. Add a request for each to its"
                                + " type's section of server/src/test/resources/dev/logkv/server/cost/%s,"
                                + " and run ./dev test '*CostTest' -Dlogkv.costs.update=true",
                        Request.FILE)
                .isEmpty();
    }

    @Test
    void requests_eachSection_hasAFamily() {
        assertThat(Families.all()).map(Family::name).containsExactlyElementsOf(REQUESTS.keySet());
        assertThat(REQUESTS).containsKeys(OVERWRITES.keySet().toArray(String[]::new));
    }

    @ParameterizedTest
    @MethodSource("dev.logkv.server.cost.Families#all")
    void request_alone_costsWhatIsRecorded(Family family) {
        var costs = new Costs("server: " + family.name(), "appended", "read", "threads");
        List<Fixture> fixtures = new ArrayList<>();
        try {
            family.alone()
                    .forEach(each -> fixtures.add(new Fixture(each, 1, family.memoryBytes())));
            for (Request request : requests(family)) {
                for (int i = 0; i < fixtures.size(); i++) {
                    Result alone = fixtures.get(i).count(request, 1);
                    costs.add(
                            request.name() + ", " + family.alone().get(i).name(),
                            alone.appendedBytes(),
                            alone.entriesRead(),
                            alone.threads());
                }
            }
            if (OVERWRITES.containsKey(family.name())) {
                checkStored(family, fixtures);
            }
        } finally {
            fixtures.forEach(Fixture::close);
        }
        costs.check();
    }

    @ParameterizedTest
    @MethodSource("pipelinedFamilies")
    void request_inPipelinesThatAreReadLate_costsWhatIsRecorded(Family family) {
        var costs =
                new Costs(
                        "server: " + family.name() + ", pipelines of " + SHORT + " and of n",
                        SHORT + ": appended",
                        SHORT + ": read",
                        SHORT + ": threads",
                        "n",
                        "n: appended",
                        "n: read",
                        "n: threads");
        for (Pipelined data : family.pipelined()) {
            int keys = data.isOneKey() ? 1 : data.requests();
            try (var fixture = new Fixture(data.shape(), keys, family.memoryBytes())) {
                for (Request request : requests(family)) {
                    if (request.runsIn(data)) {
                        addPipelines(costs, fixture, data, request);
                    }
                }
            }
        }
        costs.check();
    }

    private static void checkStored(Family family, List<Fixture> fixtures) {
        List<String> overwrite = Objects.requireNonNull(OVERWRITES.get(family.name()));
        var costs =
                new Costs(
                        "server: stored " + family.name() + ", " + String.join("; ", overwrite),
                        "entries before",
                        "bytes before",
                        "entries after",
                        "bytes after");
        for (int i = 0; i < fixtures.size(); i++) {
            Stored before = fixtures.get(i).storedAfter(List.of());
            Stored after = fixtures.get(i).storedAfter(overwrite);
            String name = family.alone().get(i).name();
            costs.add(name, before.entries(), before.bytes(), after.entries(), after.bytes());
        }
        costs.check();
    }

    private static void addPipelines(
            Costs costs, Fixture fixture, Pipelined data, Request request) {
        Result few = fixture.count(request, SHORT);
        Result many = fixture.count(request, data.requests());
        costs.add(
                request.name()
                        + (data.isOneKey() ? ", one key: " : ", own keys: ")
                        + data.shape().name(),
                few.appendedBytes(),
                few.entriesRead(),
                few.threads(),
                data.requests(),
                many.appendedBytes(),
                many.entriesRead(),
                many.threads());
    }

    private static List<Family> pipelinedFamilies() {
        return Families.all().stream().filter(family -> !family.pipelined().isEmpty()).toList();
    }

    private static Stream<Request> pipelinedRequests(Family family) {
        return requests(family).stream()
                .filter(request -> family.pipelined().stream().anyMatch(request::runsIn));
    }

    private static List<Request> requests(Family family) {
        return Objects.requireNonNull(REQUESTS.get(family.name()), family.name());
    }

    private static byte[][] words(Request request) {
        return Arrays.stream(request.template().split(" ")).map(Text::bytes).toArray(byte[][]::new);
    }
}

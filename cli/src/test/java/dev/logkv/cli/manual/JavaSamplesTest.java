package dev.logkv.cli.manual;

import static dev.logkv.cli.manual.Page.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compiles the Java samples of the README and the manual. {@link TutorialsTest} compiles those of
 * the tutorials.
 */
@Tag("slow")
class JavaSamplesTest {
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    /** The server needs Java 25, and this module lacks the libraries of the other two pages. */
    private static final Set<String> OMITTED =
            Set.of("server.md", "redis-in-tests.md", "jcache.md", "kafka-streams.md");

    private static final String IMPORTS =
            """
            import dev.logkv.*; import dev.logkv.micrometer.*; import java.lang.invoke.*;
            import java.nio.*; import java.nio.file.*; import java.time.*; import java.util.*; import java.util.stream.*;
            """;

    /** The declarations that each page's samples leave to the reader, besides {@code db}. */
    private static final Map<String, String> CONTEXTS =
            Map.of(
                    "guide.md",
                    """
                    Bucket trades, bucket; byte[] key, value, k1, k2, v1, from, to, p, last, expected, next;
                    record Page() {} record Visit() {} Codec<Path> paths; Codec<String> compressedText;
                    List<String> rows; abstract byte[] key(String row); abstract byte[] value(String row);
                    abstract void use(byte[] key, byte[] value); abstract byte[] changed(byte[] old);
                    """,
                    "from-rocksdb.md",
                    "Bucket bucket; byte[] key, value; long number; abstract void use(byte[] key);",
                    "change-feeds.md",
                    """
                    interface Search {
                        String position();
                        void replaceBy(Snapshot all, String... position);
                        void apply(List<Change> changes, String... position);
                    }
                    Search index; boolean isRunning; TypedBucket<String, String> positions, trades, totals;
                    abstract void apply(Object totals, TypedChange<String, String> change);
                    """,
                    "transactions.md",
                    """
                    record User() {} TypedBucket<String, User> users;
                    TypedBucket<String, Long> accounts; TypedBucket<Long, String> jobs, claims;
                    """,
                    "typed-buckets.md",
                    """
                    record User() { static User from(long id, UserV2 old) { return null; } }
                    record UserV2(boolean isTest) { static UserV2 from(String old) { return null; } }
                    Codec<String> codecV1; Codec<UserV2> codecV2; Codec<User> codec;
                    TypedBucket<Long, User> users; Index<User, String> BY_EMAIL, BY_CITY;
                    """,
                    "compaction.md",
                    "Bucket sessions; byte[] tenant;",
                    "metrics.md",
                    "Latencies before; io.micrometer.core.instrument.MeterRegistry registry;");

    @TempDir private Path temp;

    @Test
    void readmeProgram_asPrinted_printsWhatItsCommentShows() throws Exception {
        checkOutput(readme().getFirst());
    }

    @Test
    void readmeTypedSample_insideThatProgram_printsWhatItsCommentShows() throws Exception {
        String start = readme().getFirst().split("(?<=\\)\\)\\) \\{)", 2)[0];

        checkOutput(start + readme().get(1) + "}}");
    }

    @Test
    void manualSamples_compile() throws IOException {
        var source = new StringBuilder(IMPORTS);
        int count = 0;
        for (Path file : pages()) {
            String context = CONTEXTS.getOrDefault(file.toFile().getName(), "");
            for (String block : Page.read(file).blocks("java")) {
                boolean isMember = block.matches("(?s)\\S+ \\w+\\([^;\n]*\\) \\{.*");
                source.append(
                        "abstract class Page%s { LogKV db; %s class Sample {\n%s}}\n"
                                .formatted(
                                        count++,
                                        context,
                                        isMember
                                                ? block
                                                : "void run() throws Exception {\n" + block + "}"));
            }
        }

        assertThat(count).isPositive();
        compile(source.toString());
    }

    private void checkOutput(String program) throws Exception {
        compile(program);
        Process java =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                "." + File.pathSeparator + CLASS_PATH,
                                "Hello")
                        .directory(temp.toFile())
                        .redirectError(temp.resolve("errors").toFile())
                        .start();
        List<String> output = java.inputReader(StandardCharsets.UTF_8).lines().toList();

        assertThat(java.waitFor()).as(Files.readString(temp.resolve("errors"))).isZero();
        assertThat(output).isNotEmpty().isEqualTo(Page.find("println.*// (.*)", program));
    }

    private void compile(String source) throws IOException {
        Path file = Files.writeString(temp.resolve("Hello.java"), source);
        var messages = new StringWriter();
        var out = new PrintWriter(messages);
        int status =
                ToolProvider.findFirst("javac")
                        .orElseThrow()
                        .run(
                                out,
                                out,
                                "--release",
                                "25",
                                "-proc:none",
                                "-cp",
                                CLASS_PATH,
                                file.toString());

        assertThat(status).as("%s", messages).isZero();
    }

    private static List<String> readme() {
        return Page.read(ROOT.resolve("README.md")).blocks("java");
    }

    private static List<Path> pages() throws IOException {
        try (var files = Files.walk(ROOT.resolve("docs"))) {
            return files.filter(file -> file.toString().endsWith(".md"))
                    .filter(file -> !file.startsWith(ROOT.resolve("docs/start")))
                    .filter(file -> !OMITTED.contains(file.toFile().getName()))
                    .toList();
        }
    }
}

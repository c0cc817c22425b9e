package dev.logkv.engine.log;

import static dev.logkv.testkit.fuzz.FuzzOracle.require;
import static java.util.Objects.requireNonNull;

import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.Segments;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.base.task.Signal;
import dev.logkv.engine.log.recovery.LogInspection;
import dev.logkv.engine.log.recovery.LogRecovery;
import dev.logkv.engine.log.recovery.LogSalvage;
import dev.logkv.engine.log.recovery.LogSink;
import dev.logkv.engine.log.retention.FinishedSegments;
import dev.logkv.engine.log.retention.LoadedFiles;
import dev.logkv.engine.log.retention.SegmentFactory;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.testkit.fuzz.FuzzFiles;
import dev.logkv.testkit.fuzz.FuzzOracle;
import dev.logkv.testkit.fuzz.FuzzTarget;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;

/**
 * Fuzzes dump, inspection, salvage and recovery of a log of one segment, or two if the input is
 * long enough. Recovery must find the same operations as inspection, and so must a second recovery.
 */
public final class SegmentFuzz {

    /** Maximum length of the first segment. */
    private static final int FIRST_BYTES = 4096;

    /** Recovery is the slowest check, so it runs on only one in this many inputs. */
    private static final int RECOVERED = 8;

    private static final int COST = 4;

    /** The offset of a header's segment number, and the bits that Jazzer may set in it. */
    private static final int NUMBER = 32;

    private static final long NUMBER_MASK = 1L << 62 | 0xfff;

    private static final String GOLDEN = "/golden/log-segment-v1.log";

    /** The store id in the golden file. */
    private static final UUID STORE_ID = new UUID(0xbeeb8da1658eec67L, 0xf893a2eefb32555eL);

    private static final long MILLIS = 1_700_000_000_000L;

    public static final FuzzTarget TARGET =
            new FuzzTarget("segment", SegmentFuzz.class, SegmentFuzz::parse, seeds(), COST);

    private SegmentFuzz() {}

    /**
     * Gives the segment a small number of the same kind. A search tries every lower number, and
     * millions of comparisons take longer under Jazzer than an input may.
     */
    public static void fuzzerTestOneInput(byte[] input) {
        byte[] copy = input.clone();
        if (copy.length >= SegmentHeader.BYTES) {
            MemorySegment bytes = MemorySegment.ofArray(copy);
            bytes.set(Layouts.U64, NUMBER, bytes.get(Layouts.U64, NUMBER) & NUMBER_MASK);
        }
        parse(copy);
    }

    private static void parse(byte[] input) {
        byte[] first = Arrays.copyOf(input, Math.min(input.length, FIRST_BYTES));
        byte[] rest = Arrays.copyOfRange(input, first.length, input.length);
        check(first, rest);
        byte[] sealed = SegmentSeal.sealed(first);
        check(sealed, SegmentSeal.linked(rest, sealed));
    }

    private static void check(byte[] first, byte[] rest) {
        int bytes = first.length + rest.length;
        FuzzOracle.reads(bytes, () -> dump(first));
        List<String> inspected = new ArrayList<>();
        boolean sound = FuzzOracle.reads(bytes, () -> inspected.addAll(inspect(first, rest)));
        FuzzOracle.reads(bytes, () -> salvage(first, rest, inspected));
        if (Arrays.hashCode(first) % RECOVERED == 0) {
            List<String> recovered = new ArrayList<>();
            boolean opens = FuzzOracle.reads(bytes, () -> recovered.addAll(recover(first, rest)));
            require(sound == opens, "inspection and recovery do not agree");
            require(inspected.equals(recovered), "recovery reads something else");
        }
    }

    private static FuzzFiles files(byte[] first, byte[] rest) throws IOException {
        FuzzFiles files = FuzzFiles.of(SegmentFiles.name(1), first);
        return rest.length == 0 ? files : files.add(SegmentFiles.name(2), rest);
    }

    private static void dump(byte[] segment) throws IOException {
        try (FuzzFiles files = FuzzFiles.of(SegmentFiles.name(1), segment);
                StoreFile file = files.directory().open(SegmentFiles.name(1))) {
            SegmentDump.dump(file, new StringBuilder());
        }
    }

    private static void salvage(byte[] first, byte[] rest, List<String> inspected)
            throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            List<SegmentImage> images = images(first, rest, arena);
            Everything found = new Everything();
            new LogSalvage(images, STORE_ID, found, loss -> {}, torn -> {}).run(LogAnchor.FIRST, 1);
            require(found.operations.containsAll(inspected), "a salvage misses operations");
            new LogSalvage(images, STORE_ID, new Everything(), loss -> {}, torn -> {}).run(null, 1);
        }
    }

    /** Returns the operations that an inspection finds. */
    private static List<String> inspect(byte[] first, byte[] rest) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            Everything found = new Everything();
            LogInspection.of(images(first, rest, arena), STORE_ID, LogAnchor.FIRST, found).cut();
            return found.operations;
        }
    }

    /** Returns segment images backed by in-memory copies; their file handles are never used. */
    private static List<SegmentImage> images(byte[] first, byte[] rest, Arena arena)
            throws IOException {
        try (FuzzFiles files = FuzzFiles.of(SegmentFiles.name(1), first);
                StoreFile file = files.directory().open(SegmentFiles.name(1))) {
            List<SegmentImage> images = new ArrayList<>();
            images.add(
                    new SegmentImage(
                            LogFiles.of(files.directory()), 1, file, copy(first, arena), arena));
            if (rest.length > 0) {
                images.add(
                        new SegmentImage(
                                LogFiles.of(files.directory()), 2, file, copy(rest, arena), arena));
            }
            return images;
        }
    }

    private static MemorySegment copy(byte[] bytes, Arena arena) {
        return Segments.copyOf(bytes, arena);
    }

    /** Recovers twice, checks that the results agree, and returns the operations. */
    private static List<String> recover(byte[] first, byte[] rest) throws IOException {
        try (FuzzFiles files = files(first, rest)) {
            List<String> once = recover(files.directory());
            require(recover(files.directory()).equals(once), "what was recovered has changed");
            return once;
        }
    }

    private static List<String> recover(Directory directory) throws IOException {
        Everything found = new Everything();
        new LogRecovery(
                        directory,
                        new SegmentFactory(
                                directory,
                                0,
                                new FinishedSegments(
                                        directory,
                                        new LoadedFiles(SimulatedFileSystem.inMemory(), directory),
                                        0,
                                        FIRST_BYTES,
                                        new Signal(),
                                        ignored -> {})),
                        found)
                .recover(STORE_ID, LogAnchor.FIRST, FIRST_BYTES, MILLIS)
                .close();
        return found.operations;
    }

    /** Returns a segment with every kind of operation, and a log of two consecutive segments. */
    private static List<byte[]> seeds() {
        try (InputStream golden = requireNonNull(SegmentFuzz.class.getResourceAsStream(GOLDEN));
                SimulatedFileSystem fs = SimulatedFileSystem.inMemory()) {
            try (AnchoredLog log = AnchoredLog.open(fs, STORE_ID, LogAnchor.FIRST)) {
                log.append(5);
                log.roll();
                log.append(3);
            }
            byte[] first = AnchoredLog.read(fs, 1);
            byte[] second = AnchoredLog.read(fs, 2);
            byte[] both = Arrays.copyOf(first, first.length + second.length);
            System.arraycopy(second, 0, both, first.length, second.length);
            return List.of(golden.readAllBytes(), both);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A log sink that reads every byte of every operation. */
    public static final class Everything implements LogSink {

        public final List<String> operations = new ArrayList<>();
        private MemorySegment bytes = MemorySegment.NULL;

        @Override
        public void segment(SegmentHeader header, MemorySegment bytes) {
            this.bytes = bytes;
        }

        @Override
        public void record(RecordScanner record) {
            Operation operation = new Operation();
            int count = 0;
            for (long at = record.operationsFrom(); at < record.end(); at = operation.end()) {
                operation.at(bytes, at);
                require(operation.end() > at, "an operation without an end");
                byte[] value = new byte[operation.valueBytes()];
                MemorySegment.copy(
                        bytes,
                        ValueLayout.JAVA_BYTE,
                        operation.valueOffset(),
                        value,
                        0,
                        value.length);
                operations.add(
                        (record.firstSequence() + count)
                                + " "
                                + operation.kind()
                                + BucketKey.of(operation)
                                + Arrays.hashCode(value)
                                + operation.expiryMillis());
                count++;
            }
            require(count == record.operations(), "another number of operations");
        }
    }
}

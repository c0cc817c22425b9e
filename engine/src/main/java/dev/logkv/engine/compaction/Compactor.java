package dev.logkv.engine.compaction;

import dev.logkv.LogKVException;
import dev.logkv.engine.codec.MappedReads;
import dev.logkv.engine.compaction.Plan.TableOfRun;
import dev.logkv.engine.compaction.Plan.Target;
import dev.logkv.engine.entry.RangeDeletions;
import dev.logkv.engine.table.Table;
import dev.logkv.engine.version.Run;
import dev.logkv.engine.version.TableMeta;
import dev.logkv.engine.version.Version;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Executes a {@link Plan}: writes the new tables and returns the edit that makes them part of the
 * store. The version itself is not changed, so a step that fails leaves the store as it was. For
 * engine threads, one step at a time; memtables may be flushed meanwhile.
 *
 * <p><b>A step of a merge</b> reads the sources from their first remaining key up to some key, the
 * end of the step, together with what the target holds on the same keys. Whatever lies after the
 * end stays where it is: tables are cut there. A range deletion that crosses the end is divided.
 * The part before the end goes into the outputs, and the rest stays in its table.
 *
 * <p>A step ends when it has read or written enough, or before a table of the target that can be
 * left alone. All operations on one key are merged by the same step, into the same table.
 *
 * <p><b>Checks.</b> Every operation that was read must have been written or dropped. A table is
 * removed only if it was read to its end and held as many operations as the version says, or if a
 * range deletion hides all of it. A table that is cut records how many operations were taken from
 * it. A step that finds a contradiction fails: with {@link LogKVException.Corruption} if one of the
 * tables turns out to be damaged, else with {@link IllegalStateException}.
 */
public final class Compactor {

    /**
     * A table of the target is never left alone if it is smaller than a full one divided by this.
     * It is merged with others, so that small tables become fewer.
     */
    private static final int LEFT_ALONE_FRACTION = 4;

    private final TreeTools tools;

    Compactor(TreeTools tools) {
        this.tools = tools;
    }

    /**
     * Executes a plan.
     *
     * @param version the version that the plan was made for; runs may have been added at level 0
     *     since
     * @param files the open files of that version
     * @param snapshots sequence numbers of the snapshots, ascending; the last is the newest visible
     *     sequence number
     * @param nowMillis the time that the plan was made with, in milliseconds since the epoch
     * @return null if there was nothing to do, or if the step was told to stop and has deleted what
     *     it wrote
     * @throws IOException if the device fails; the message names the tables if it failed to read
     * @throws LogKVException.Corruption if a table that was read is damaged
     */
    public @Nullable Outcome execute(
            Plan plan,
            Version version,
            OpenFiles files,
            long[] snapshots,
            long nowMillis,
            Progress progress)
            throws IOException {
        try {
            return switch (plan) {
                case Plan.Nothing(), Plan.AwaitSpace() -> null;
                case Plan.Drop(List<TableOfRun> dropped) -> drop(version, dropped);
                case Plan.Move(List<Long> sources, List<TableOfRun> moved, Target target) ->
                        move(version, sources, moved, target);
                case Plan.Merge merge ->
                        merge(merge, version, files, snapshots, nowMillis, progress);
                case Plan.Rewrite rewrite ->
                        rewrite(rewrite, version, files, snapshots, nowMillis, progress);
            };
        } catch (UncheckedIOException failure) {
            throw failure.getCause();
        }
    }

    private static Outcome drop(Version version, List<TableOfRun> dropped) {
        StepEdit edit = new StepEdit(version);
        dropped.forEach(table -> edit.remove(table.run(), table.number()));
        return new Outcome(edit.build(), List.of(), List.of());
    }

    private Outcome move(
            Version version, List<Long> sources, List<TableOfRun> moved, Target target) {
        StepEdit edit = new StepEdit(version);
        long into = direct(edit, sources, target);
        for (TableOfRun table : moved) {
            edit.remove(table.run(), table.number());
            edit.add(into, tableOf(version, table));
        }
        return new Outcome(edit.build(), List.of(), List.of());
    }

    private @Nullable Outcome merge(
            Plan.Merge plan,
            Version version,
            OpenFiles files,
            long[] snapshots,
            long nowMillis,
            Progress progress)
            throws IOException {
        StepEdit edit = new StepEdit(version);
        long into = direct(edit, plan.sources(), plan.target());
        StepInputs inputs =
                new StepInputs(
                        plan.sources().stream().map(id -> find(version, id)).toList(),
                        plan.target().run() == Target.NEW_RUN ? null : find(version, into),
                        tools.shape().tableBytes() / LEFT_ALONE_FRACTION,
                        files::table);
        return step(
                inputs,
                retention(version, files, snapshots, nowMillis, plan.nothingBelow()),
                values(files, plan.leaving(), nowMillis),
                tools.shape().stepBytes(),
                edit,
                into,
                progress);
    }

    private @Nullable Outcome rewrite(
            Plan.Rewrite plan,
            Version version,
            OpenFiles files,
            long[] snapshots,
            long nowMillis,
            Progress progress)
            throws IOException {
        TableOfRun table = plan.table();
        Run run = find(version, table.run());
        Run alone = new Run(run.id(), run.level(), 0, List.of(tableOf(version, table)));
        StepInputs inputs = new StepInputs(List.of(alone), null, 0, files::table);
        return step(
                inputs,
                retention(version, files, snapshots, nowMillis, true),
                values(files, plan.leaving(), nowMillis),
                Long.MAX_VALUE,
                new StepEdit(version),
                run.id(),
                progress);
    }

    /**
     * A plan's {@code nothingBelow} disregards the quarantine, which is taken into account here.
     */
    private static Function<RangeDeletions, Retention> retention(
            Version version,
            OpenFiles files,
            long[] snapshots,
            long nowMillis,
            boolean nothingBelow) {
        RunLookup quarantine = new RunLookup(Quarantine.runs(version), files::table);
        if (nothingBelow && !quarantine.runs().isEmpty()) {
            return deletions ->
                    new Retention(snapshots, nowMillis, false, deletions).above(quarantine);
        }
        return deletions -> new Retention(snapshots, nowMillis, nothingBelow, deletions);
    }

    private ValueOutput values(OpenFiles files, Set<Long> leaving, long nowMillis) {
        return new ValueOutput(
                tools, nowMillis, files::segment, leaving::contains, ValueOutput.NO_SEGMENT);
    }

    /**
     * Runs a step, and finds the cause if it fails.
     *
     * @param retention makes the retention from the range deletions of all inputs
     */
    private @Nullable Outcome step(
            StepInputs inputs,
            Function<RangeDeletions, Retention> retention,
            ValueOutput values,
            long bytesMax,
            StepEdit edit,
            long into,
            Progress progress)
            throws IOException {
        try {
            inputs.begin();
            return write(
                    inputs,
                    retention.apply(inputs.rangeDeletions()),
                    values,
                    bytesMax,
                    edit,
                    into,
                    progress);
        } catch (RuntimeException | InternalError failure) {
            if (MappedReads.isFault(failure)) {
                throw new IOException(
                        "cannot read one of the tables %s, or a value of theirs".formatted(inputs),
                        failure);
            }
            if (failure instanceof IllegalStateException unexpected) {
                verify(inputs.read(), progress, unexpected);
            }
            throw failure;
        }
    }

    /**
     * Tells damage from a bug: verifies the tables that a failed step has read. It opens them anew,
     * because a table that this process has written is trusted in parts.
     *
     * @throws LogKVException.Corruption if one of them is damaged
     */
    private void verify(List<Long> numbers, Progress progress, RuntimeException failure) {
        try (Arena arena = Arena.ofShared()) {
            for (long number : numbers) {
                if (progress.isStopped()) {
                    return;
                }
                Table.open(tools.directory(), number, tools.settings().storeId(), arena, null)
                        .verify();
            }
        } catch (LogKVException.Corruption damage) {
            damage.addSuppressed(failure);
            throw damage;
        } catch (IOException | RuntimeException | InternalError unreadable) {
            failure.addSuppressed(unreadable);
        }
    }

    /** Reads the inputs and writes the outputs. */
    private @Nullable Outcome write(
            StepInputs inputs,
            Retention retention,
            ValueOutput values,
            long bytesMax,
            StepEdit edit,
            long into,
            Progress progress)
            throws IOException {
        StepCursor cursor = inputs.cursor(retention);
        try (TableOutputs outputs = new TableOutputs(tools, retention, values, progress)) {
            Step step =
                    new Step(
                            inputs,
                            cursor,
                            retention,
                            outputs,
                            tools.shape().tableBytes(),
                            bytesMax);
            if (!step.run(progress)) {
                return null;
            }
            List<TableMeta> tables = outputs.finish(step.outputsEnd());
            Tally tally = retention.tally();
            if (inputs.taken() != tally.read()) {
                throw new IllegalStateException(
                        String.format(
                                Locale.ROOT,
                                "%,d operations were taken from tables %s, but of %,d it was decided: %s",
                                inputs.taken(),
                                inputs,
                                tally.read(),
                                tally));
            }
            inputs.sources().forEach(input -> edit.consume(input, step.sourcesEnd()));
            inputs.target().stream()
                    .filter(TableInput::isTouched)
                    .forEach(input -> edit.consume(input, step.sourcesEnd()));
            outputs.segments().forEach(edit::add);
            tables.forEach(table -> edit.add(into, table));
            return new Outcome(edit.build(), tables, outputs.segments());
        }
    }

    /**
     * Marks the sources as being merged into the target, which is created if it is new; returns its
     * id.
     */
    private long direct(StepEdit edit, List<Long> sources, Target target) {
        long into = target.run();
        if (into == Target.NEW_RUN) {
            into = tools.newNumber();
            edit.addRun(into, target.level());
        }
        for (long source : sources) {
            edit.mergeInto(source, into);
        }
        return into;
    }

    private static Run find(Version version, long id) {
        Run run = version.run(id);
        if (run == null) {
            throw new IllegalStateException("there is no run " + id);
        }
        return run;
    }

    private static TableMeta tableOf(Version version, TableOfRun place) {
        TableMeta table = find(version, place.run()).table(place.number());
        if (table == null) {
            throw new IllegalStateException(
                    "there is no table %s in run %s".formatted(place.number(), place.run()));
        }
        return table;
    }
}

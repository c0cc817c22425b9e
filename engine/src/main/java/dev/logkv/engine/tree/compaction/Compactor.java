package dev.logkv.engine.tree.compaction;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.entry.KeySpan;
import dev.logkv.engine.base.entry.RangeDeletions;
import dev.logkv.engine.table.Table;
import dev.logkv.engine.tree.compaction.Plan.TableOfRun;
import dev.logkv.engine.tree.compaction.Plan.Target;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Executes one compaction step ({@link Plan}): writes the new tables and returns the version edit
 * that adds them to the store. It does not install the edit, so a failed step leaves the store
 * unchanged. Engine threads only, one step at a time; a flush may run concurrently.
 *
 * <p><b>Step boundaries.</b> A step reads the source runs from their first remaining key up to an
 * end key, together with the overlapping tables of the target run. Input tables that extend past
 * the end key are cut there. A range tombstone that crosses the end key is split: the first part
 * goes into the outputs, and the rest stays in its table.
 *
 * <p>A step ends when it reaches its read or write limit, or before a target table that does not
 * need rewriting. All versions of a key are compacted by the same step, into the same table.
 *
 * <p><b>Consistency checks.</b> Every operation that was read must have been written or dropped. A
 * table is removed only if it was read to its end and had the entry count that the version records,
 * or if a range tombstone covers all of it. A cut table records how many operations were consumed.
 * If a check fails, the step throws {@link LogKVException.Corruption} if an input table turns out
 * to be corrupt, and {@link IllegalStateException} otherwise.
 */
public final class Compactor {

    private final TreeTools tools;

    Compactor(TreeTools tools) {
        this.tools = tools;
    }

    /**
     * Executes a plan.
     *
     * @param step the state that the plan was made for; flushes may have added level 0 runs since
     * @return null if there was nothing to do, or if the step was cancelled and has deleted its
     *     output
     * @throws IOException on an I/O error; for a failed read, the message names the tables
     * @throws LogKVException.Corruption if an input table is corrupt
     */
    public @Nullable Outcome execute(Plan plan, StepContext step) throws IOException {
        Version version = step.version();
        try {
            return switch (plan) {
                case Plan.Nothing() -> null;
                case Plan.AwaitSpace() -> null;
                case Plan.Flush ignored -> null;
                case Plan.Drop(List<TableOfRun> dropped) -> drop(version, dropped);
                case Plan.Move(List<Long> sources, List<TableOfRun> moved, Target target) ->
                        move(version, sources, moved, target);
                case Plan.Merge merge -> merge(merge, step);
                case Plan.Rewrite rewrite -> rewrite(rewrite, step);
                case Plan.Sweep(TableOfRun table, KeySpan span) ->
                        new TableRewriter(step, find(version, table.run()), tableOf(version, table))
                                .sweep(span);
            };
        } catch (UncheckedIOException failure) {
            throw failure.getCause();
        }
    }

    /**
     * Returns the edit that cancels the compaction into the bottom level and keeps its completed
     * steps, or null if there is no such compaction.
     */
    public static @Nullable Outcome abandonBottomCompaction(Version version) {
        Tree tree = new Tree(version);
        if (!tree.isBottomBusy()) {
            return null;
        }
        StepEdit edit = new StepEdit(version);
        tree.upper().stream()
                .filter(run -> run.into() == tree.bottomTarget().run())
                .forEach(run -> edit.mergeInto(run.id(), 0));
        return new Outcome(edit.build(), List.of(), List.of());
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

    private @Nullable Outcome merge(Plan.Merge plan, StepContext step) throws IOException {
        Version version = step.version();
        StepEdit edit = new StepEdit(version);
        long into = direct(edit, plan.sources(), plan.target());
        StepInputs inputs =
                new StepInputs(
                        plan.sources().stream().map(id -> find(version, id)).toList(),
                        plan.target().run() == Target.NEW_RUN ? null : find(version, into),
                        tools.shape().smallBytes(),
                        step.files()::table);
        return step(
                inputs,
                retention(step, plan.nothingBelow()),
                values(step, plan.leaving()),
                tools.shape().stepBytes(),
                edit,
                into,
                step.control());
    }

    private @Nullable Outcome rewrite(Plan.Rewrite plan, StepContext step) throws IOException {
        Version version = step.version();
        TableOfRun table = plan.table();
        Run run = find(version, table.run());
        Run alone = new Run(run.id(), run.level(), 0, List.of(tableOf(version, table)));
        StepInputs inputs = new StepInputs(List.of(alone), null, 0, step.files()::table);
        return step(
                inputs,
                retention(step, run.level() == Quarantine.bottomLevel(version)),
                values(step, plan.leaving()),
                Long.MAX_VALUE,
                new StepEdit(version),
                run.id(),
                step.control());
    }

    /**
     * Returns a retention factory that accounts for quarantined runs, which a plan's {@code
     * nothingBelow} ignores.
     */
    private static Function<RangeDeletions, Retention> retention(
            StepContext step, boolean nothingBelow) {
        long[] snapshots = step.snapshots();
        long nowMillis = step.nowMillis();
        RunLookup quarantine = new RunLookup(Quarantine.runs(step.version()), step.files()::table);
        if (!nothingBelow) {
            return deletions -> new Retention(snapshots, nowMillis, false, deletions);
        }
        if (!quarantine.runs().isEmpty()) {
            return deletions ->
                    new Retention(snapshots, nowMillis, false, deletions).above(quarantine);
        }
        RunLookup all = new RunLookup(step.version().runs(), step.files()::table);
        return deletions -> new Retention(snapshots, nowMillis, true, deletions).among(all);
    }

    private ValueOutput values(StepContext step, Set<Long> leaving) {
        return new ValueOutput(
                tools,
                step.nowMillis(),
                step.files()::segment,
                leaving::contains,
                ValueOutput.NO_SEGMENT);
    }

    /**
     * Runs a step, and diagnoses the cause if it fails.
     *
     * @param retention creates the retention from the range tombstones of all inputs
     */
    private @Nullable Outcome step(
            StepInputs inputs,
            Function<RangeDeletions, Retention> retention,
            ValueOutput values,
            long bytesMax,
            StepEdit edit,
            long into,
            WorkControl control)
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
                    control);
        } catch (RuntimeException | InternalError failure) {
            if (MappedReads.isFault(failure)) {
                throw new IOException(
                        "cannot read one of the tables %s, or a value that they point to"
                                .formatted(inputs),
                        failure);
            }
            if (failure instanceof IllegalStateException unexpected) {
                verify(inputs.read(), control, unexpected);
            }
            throw failure;
        }
    }

    /**
     * Verifies the input tables of a failed step, to distinguish corruption from a bug. The tables
     * are reopened, because parts of a table that this process wrote are trusted without
     * verification.
     *
     * @throws LogKVException.Corruption if one of the tables is corrupt
     */
    void verify(List<Long> numbers, WorkControl control, RuntimeException failure) {
        try (Arena arena = Arena.ofShared()) {
            for (long number : numbers) {
                if (control.isStopped()) {
                    return;
                }
                Table.open(tools.directory(), number, tools.settings().storeId(), arena, null)
                        .verify();
            }
        } catch (LogKVException.Corruption corruption) {
            corruption.addSuppressed(failure);
            throw corruption;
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
            WorkControl control)
            throws IOException {
        StepCursor cursor = inputs.cursor(retention);
        try (TableOutputs outputs = new TableOutputs(tools, retention, values, control)) {
            Step step = new Step(inputs, cursor, retention, outputs, tools.shape(), bytesMax);
            if (!step.run(control)) {
                return null;
            }
            List<TableMeta> tables = outputs.finish(step.outputsEnd());
            Tally tally = retention.tally();
            if (inputs.taken() != tally.read()) {
                throw new IllegalStateException(
                        String.format(
                                Locale.ROOT,
                                "read %,d operations from tables %s, but accounted for %,d: %s",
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
     * Marks the source runs as being compacted into the target run, creates that run if it is new,
     * and returns its id.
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

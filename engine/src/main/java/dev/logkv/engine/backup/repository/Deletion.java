package dev.logkv.engine.backup.repository;

import dev.logkv.engine.backup.format.Chunk;
import dev.logkv.engine.backup.format.Head;
import dev.logkv.engine.backup.format.RepositoryFiles;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the objects that no backup refers to; a failure is a warning. It must not run while a
 * backup is unreadable or in progress, but the newest backup may be extended between its tasks.
 * Engine threads only; not thread-safe.
 */
public final class Deletion implements Job.Task {
    /**
     * The maximum number of objects deleted after one listing. It limits the heap that their names
     * take if deletions keep failing and garbage accumulates.
     */
    private static final int DELETIONS_MAX = 100_000;

    /** The number of objects that S3 deletes with one request. */
    private static final int BATCH = 1_000;

    private final Repository repository;
    private final ObjectStore objects;
    private final Set<String> storeFiles;
    private final boolean isUrgent;
    private long bytes;

    /** The number of the head at the start of the current listing. Earlier heads are obsolete. */
    private long head;

    /** The obsolete objects that the listing has found, including those beyond the limit. */
    private final AtomicInteger count = new AtomicInteger();

    /** Whether the listing has found a chunk that the next backup can resume with. */
    private volatile boolean hasSpared;

    private boolean hasFailed;

    /**
     * Creates the task.
     *
     * @param storeFiles the names of the store's files, if the chunks that an interrupted backup
     *     has left of them must stay for the next backup; otherwise empty
     * @param isUrgent whether the repository is full
     */
    public Deletion(Repository repository, Set<String> storeFiles, boolean isUrgent) {
        this.isUrgent = isUrgent;
        this.storeFiles = storeFiles;
        this.repository = repository;
        this.objects = repository.objects();
    }

    /** Returns the size of the objects deleted so far. */
    public long bytes() {
        return bytes;
    }

    /** Lists the obsolete objects. */
    @Override
    public Job.Task run(Job job) throws IOException {
        long obsoleteBefore = repository.catalog().chain().number();
        head = obsoleteBefore;
        count.set(0);
        long generation = repository.generation();
        ObjectSizes referenced = repository.referenced();
        Predicate<String> isUnused =
                name ->
                        (Head.isName(name)
                                        ? Head.number(name) < obsoleteBefore
                                        : referenced.get(name) == 0 && RepositoryFiles.isData(name))
                                && !spares(name, generation)
                                && count.incrementAndGet() <= DELETIONS_MAX;
        Set<String> unused = new TreeSet<>();
        if (objects.isLocal()) {
            objects.names("").stream().filter(isUnused).forEach(unused::add);
        } else {
            objects.refresh(job, isUnused, unused::addAll);
        }
        return Job.afterRequests(ignored -> delete(job, unused));
    }

    private Job.@Nullable Task delete(Job job, Set<String> found) throws IOException {
        // Keep the chunks that were appended to the newest backup during the listing.
        repository.referencedNames().forEach(found::remove);
        if (!hasSpared) {
            repository.forgetLeftovers();
        }
        // A directory needs no new generation, because its lock excludes other writers.
        if (!found.isEmpty() && !objects.isLocal()) {
            if (hasSpared && !isUrgent) {
                // A new generation would make the spared chunks useless.
                long current = repository.catalog().chain().head().generation();
                found.removeIf(
                        name -> Chunk.isName(name) && Chunk.named(name, 0).generation() >= current);
            } else if (hasSpared || !repository.tryCommit(repository.catalog()::endGeneration)) {
                deleteWithinGeneration(List.copyOf(found));
                return finishOrListAgain();
            }
        }
        List<String> unused = List.copyOf(found);
        if (!unused.isEmpty()) {
            repository.forgetFiles();
            long size = unused.stream().mapToLong(objects::forget).sum();
            Job.Sink<Boolean> outcome =
                    isDeleted -> {
                        bytes += isDeleted ? size : 0;
                        hasFailed = !isDeleted;
                    };
            if (objects.isLocal()) {
                outcome.accept(objects.tryDelete(unused));
            } else {
                job.submit(() -> objects.tryDelete(unused), outcome);
            }
        }
        return Job.afterRequests(ignored -> finishOrListAgain());
    }

    /**
     * Deletes objects whose names a writer may use again. It therefore waits for each request, and
     * first checks that no other writer has taken over.
     */
    private void deleteWithinGeneration(List<String> names) throws IOException {
        repository.forgetFiles();
        for (int from = 0; from < names.size() && !hasFailed; from += BATCH) {
            List<String> batch = names.subList(from, Math.min(names.size(), from + BATCH));
            repository.catalog().chain().confirm();
            long size = batch.stream().mapToLong(objects::forget).sum();
            hasFailed = !objects.tryDelete(batch);
            bytes += hasFailed ? 0 : size;
        }
        if (hasFailed) {
            repository.catalog().abandonGeneration(); // the request may still arrive
        }
    }

    /**
     * Returns whether an unreferenced object is part of an interrupted backup of a file that the
     * store still has. The chunks of a log do not count, because merges leave those behind all the
     * time. It runs on the listing's thread.
     */
    private boolean spares(String name, long generation) {
        boolean isSpared =
                Chunk.isName(name)
                        && (name.endsWith(".table") || name.endsWith(".values"))
                        && Chunk.named(name, 0).generation() == generation
                        && storeFiles.contains(Chunk.storeName(name));
        hasSpared |= isSpared;
        return isSpared;
    }

    private Job.@Nullable Task finishOrListAgain() {
        if (hasFailed) {
            return null;
        } else if (count.get() > DELETIONS_MAX && (isUrgent || !hasSpared)) {
            return this;
        }
        repository.catalog().chain().forgetBefore(head);
        return null;
    }
}

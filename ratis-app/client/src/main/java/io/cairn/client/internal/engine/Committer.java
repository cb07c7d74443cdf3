package io.cairn.client.internal.engine;

import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Stores the endings of one shard or worker. It gathers those that only append into few commits, and sends these while the
 * handler continues. It keeps a commit through an outage, so that no handler runs again. If a commit is rejected, it halves
 * it until it has found the ending that is to blame.
 */
final class Committer {
    /** How long an ending waits for others to share its commit. A crash repeats about this much work. */
    private static final Duration INTERVAL = Duration.ofMillis(100);

    /** Bounds the memory for small operations, and the number of records that are repeated after a rejection. */
    private static final int ENDINGS_MAX = 4096;

    enum Order {
        /** A commit also passes all earlier records, so none may be sent before those are stored. */
        CUMULATIVE,
        /** Each ending has its own fence. */
        INDIVIDUAL
    }

    /** The source whose endings are stored. */
    interface Target {
        /** Sends a commit together with the operation that fences it. */
        CompletableFuture<?> send(Commit commit);

        void committed(Ending ending);

        /** Reports an ending whose operations are to blame. With a cumulative order, all later ones were dropped. */
        void rejected(Ending ending, CairnException reason);

        /** Reports an ending that was dropped, for example because it is fenced. With a cumulative order, all later ones were too. */
        void lost(Ending ending, CairnException reason);
    }

    private final Context context;
    private final Order order;
    private final Target target;
    private final Outage outage;
    private final List<Commit> commits = new ArrayList<>();
    private @Nullable Commit open;
    private long openUntil;

    /** Shrinks after a rejection, so that frequent rejections or lower limits of the peers waste little work. */
    private int endingsMax = ENDINGS_MAX;

    Committer(Context context, Order order, Target target) {
        this.context = context;
        this.order = order;
        this.target = target;
        this.outage = new Outage(context);
    }

    boolean isEmpty() {
        return commits.isEmpty();
    }

    /** Returns whether a commit is kept through an outage. */
    boolean isBlocked() {
        return outage.isOngoing();
    }

    /** Returns whether a shard may handle another record: at most one full commit is left, and its handler need not see it. */
    boolean hasRoom() {
        return commits.isEmpty() || (commits.size() <= 2 && commits.getLast().isShared && !isBlocked());
    }

    boolean appendsTo(Predicate<String> logs) {
        return commits.stream().anyMatch(commit -> commit.appendsTo(logs));
    }

    /** Adds an ending that may share its commit; see {@link Commit#canShare}. */
    void gather(Ending ending) {
        Commit commit = open;
        if (commit != null && order == Order.CUMULATIVE && commit.absorb(ending)) {
            return;
        }
        if (commit == null || commit.endings.size() >= endingsMax || !commit.hasRoomFor(ending)) {
            seal();
            commit = new Commit(true);
            commits.add(commit);
            open = commit;
            openUntil = context.loop().after(INTERVAL);
            context.loop().wakeAt(openUntil);
        }
        commit.add(ending);
    }

    /** Adds an ending that gets a commit of its own, after those that were gathered. */
    void addAlone(Ending ending) {
        Commit commit = new Commit(false);
        commit.add(ending);
        commit.enter(Commit.Phase.SEALED);
        commits.add(commit);
        flush();
        context.loop().wake();
    }

    /** Sends what was gathered as soon as the commit before it has ended. */
    void flush() {
        if (open != null && openUntil > 0) {
            openUntil = 0;
            context.loop().wake();
        }
    }

    private void seal() {
        if (open != null) {
            open.enter(Commit.Phase.SEALED);
            open = null;
            context.loop().wake();
        }
    }

    /** @param stops whether the engine is stopping, and therefore tries a kept commit only once more */
    void advance(boolean stops) {
        for (Commit commit : commits) {
            boolean isDue = switch (commit.phase()) {
                case OPEN -> context.loop().isDue(openUntil);
                case SEALED -> true;
                case SENT -> false;
                case KEPT -> stops || !outage.isDelaying();
            };
            if (isDue) {
                send(commit, stops);
            }
            if (order == Order.CUMULATIVE || !commit.mayBeOvertaken()) {
                return;
            }
        }
    }

    private void send(Commit commit, boolean isLastTry) {
        if (commit.phase() == Commit.Phase.OPEN) {
            seal();
        }
        commit.enter(Commit.Phase.SENT);
        context.loop()
                .await(target.send(commit), _ -> succeeded(commit), failure -> failed(commit, failure, isLastTry));
    }

    private void succeeded(Commit commit) {
        remove(commit);
        endingsMax = Math.min(ENDINGS_MAX, endingsMax + endingsMax / 4 + 1);
        commit.endings.forEach(target::committed);
    }

    private void failed(Commit commit, CairnException failure, boolean isLastTry) {
        Ending first = commit.endings.getFirst();
        Failure.Origin origin = first.isDeadLetter() ? Failure.Origin.DEAD_LETTER : Failure.Origin.COMMIT;
        boolean isRejected = !(context.settings().retries().judge(new Failure(origin, failure), 1)
                instanceof RetryPolicy.Verdict.Wait);
        boolean isFenced = failure.kind() == Kind.FENCED || Failure.isGap(failure);
        // The parts of a cumulative commit would not fence the whole, if an earlier attempt still arrived after them.
        boolean isIndivisible = order == Order.CUMULATIVE && (isFenced || commit.isInDoubt());
        boolean mayDependOnPart =
                isRejected || isFenced || failure.kind() == Kind.PERMISSION_DENIED || failure.kind() == Kind.NO_SPACE;
        if (failure.applied() == Applied.YES) {
            succeeded(commit);
        } else if (commit.endings.size() > 1 && mayDependOnPart && failure.applied() == Applied.NO && !isIndivisible) {
            halve(commit);
        } else if (isRejected && !isIndivisible && !first.operations().isEmpty()) {
            drop(commit);
            target.rejected(first, failure);
        } else if (isRejected || isFenced || isLastTry) {
            drop(commit);
            (order == Order.CUMULATIVE ? List.of(first) : commit.endings)
                    .forEach(ending -> target.lost(ending, failure));
        } else {
            commit.keep(failure);
            outage.failed(failure);
        }
    }

    private void halve(Commit commit) {
        commits.addAll(commits.indexOf(commit), commit.halves());
        commits.remove(commit);
        endingsMax = commit.endings.size() / 2;
    }

    private void drop(Commit commit) {
        if (order == Order.CUMULATIVE) {
            commits.clear();
            open = null;
        }
        remove(commit);
    }

    private void remove(Commit commit) {
        commits.remove(commit);
        if (isBlocked() && commits.stream().noneMatch(Commit::wasKept)) {
            outage.ended();
        }
    }
}

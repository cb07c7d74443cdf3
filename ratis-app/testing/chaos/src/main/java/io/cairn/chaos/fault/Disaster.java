package io.cairn.chaos.fault;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Destroys all peers and restores a new cluster at their addresses, once or twice, while the same clients keep sending
 * requests.
 */
record Disaster(List<Restore> restores) implements Fault {
    /** The data from which the new cluster is restored. */
    enum Source {
        NEWEST_BACKUP,
        /** The first backup of the run, although there is a newer one. */
        OLDER_BACKUP,
        /** A file as written by {@code etcdctl snapshot save}. */
        SNAPSHOT_FILE,
        /** A follower's data directory, through {@code cairn recover commit}. */
        SURVIVOR,
        /** A learner, which {@code cairn recover standby} turns into the new cluster. The other peers then join it. */
        STANDBY,
        /** The same source as in the previous restore, with no backup in between. */
        SAME_AGAIN
    }

    /** How the data directories are created. */
    enum Method {
        ALL_AT_ONCE,
        MEMBER_BY_MEMBER,
        /** Member by member, with one member restored from a different backup. */
        MIXED
    }

    record Restore(Source source, Method method) {
        @Override
        public String toString() {
            return source + " " + method;
        }
    }

    Disaster {
        restores = List.copyOf(restores);
    }

    static Disaster draw(Random random) {
        List<Restore> restores = new ArrayList<>();
        restores.add(draw(
                random,
                List.of(
                        Source.NEWEST_BACKUP,
                        Source.OLDER_BACKUP,
                        Source.SNAPSHOT_FILE,
                        Source.SURVIVOR,
                        Source.STANDBY)));
        if (random.nextInt(2) == 0) {
            // Restoring earlier data is what could make revisions repeat, so it is chosen most often.
            Source again = random.nextBoolean() ? Source.SAME_AGAIN : Source.OLDER_BACKUP;
            restores.add(draw(random, random.nextBoolean() ? List.of(again) : List.of(Source.values())));
        }
        return new Disaster(restores);
    }

    private static Restore draw(Random random, List<Source> sources) {
        Method[] methods = Method.values();
        return new Restore(sources.get(random.nextInt(sources.size())), methods[random.nextInt(methods.length)]);
    }

    @Override
    public boolean isDisaster() {
        return true;
    }

    @Override
    public void inject(FaultContext context) {
        RestoreSources copies = new RestoreSources(context);
        if (restores.stream().anyMatch(r -> r.source() == Source.OLDER_BACKUP || r.method() == Method.MIXED)) {
            copies.save();
        }
        RestoreSources.Copy copy = null;
        for (Restore restore : restores) {
            ChangeCode.change(context);
            copy = switch (restore.source()) {
                case NEWEST_BACKUP -> copies.save();
                case OLDER_BACKUP -> {
                    copies.save();
                    yield copies.oldest();
                }
                case SNAPSHOT_FILE -> copies.snapshotFile();
                case SURVIVOR -> copies.survivor();
                case STANDBY -> copies.standby();
                case SAME_AGAIN -> requireNonNull(copy);
            };
            ClusterRestore next = new ClusterRestore(context, copies, copy);
            if (!(restore.source() == Source.STANDBY ? next.failOver() : next.run(restore.method()))) {
                return;
            }
        }
    }
}

package io.cairn.chaos.fault;

import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.chaos.cluster.RaftLogDirectory;
import io.cairn.testkit.Await;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;

/** A fault that corrupts or deletes a peer's files. */
sealed interface FileFault extends Fault {

    /** Flips one bit in a stopped peer's file. The corruption must be detected, and never served or replicated. */
    record BitFlip(Where where) implements FileFault {
        /** Which files to corrupt. Only the used part of a Raft log segment is targeted. */
        enum Where {
            LOG,
            TABLE,
            SNAPSHOT,
            /** All files except locks and RocksDB's info log, which is never read. */
            ANY;

            boolean holds(Path file) {
                String name = String.valueOf(file.getFileName());
                return switch (this) {
                    case LOG -> name.matches("log_.*\\d");
                    case TABLE -> file.toString().contains("store") && name.matches(".*\\.(sst|blob|records)");
                    case SNAPSHOT -> file.toString().contains("snapshots");
                    case ANY -> !name.matches("lock|LOCK|in_use.lock|LOG.*");
                };
            }
        }

        @Override
        public boolean mayLoseData() {
            return true;
        }

        @Override
        public void inject(FaultContext context) {
            PeerUnderTest victim = context.peer(Target.FOLLOWER);
            context.allowExit(victim);
            victim.kill();
            List<Path> files = CorruptionRecovery.files(victim, where);
            if (files.isEmpty()) {
                files = CorruptionRecovery.files(victim, Where.ANY);
            }
            flip(context, files.get(context.random().nextInt(files.size())));
            victim.start();
            CorruptionRecovery.recover(context, victim);
        }

        private static void flip(FaultContext context, Path path) {
            long offset = (long) (context.random().nextDouble() * TornEntry.used(path));
            int bit = context.random().nextInt(8);
            try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
                file.seek(offset);
                int old = file.read();
                file.seek(offset);
                file.write(old ^ 1 << bit);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            context.log("flipped bit " + bit + " of byte " + offset + " of " + path);
        }
    }

    /**
     * A peer starts with one file missing or replaced by an older version, as after a careless copy. Some cases are
     * undetectable, but a healthy majority compensates for them.
     *
     * @param age the age of the older version, or zero to delete the file
     */
    record LostFile(Duration age) implements FileFault {
        @Override
        public boolean mayLoseData() {
            return true;
        }

        @Override
        public void inject(FaultContext context) {
            PeerUnderTest victim = context.peer(Target.FOLLOWER);
            context.allowExit(victim);
            try {
                if (age.isZero()) {
                    victim.kill();
                    Path file = any(context, victim);
                    Files.delete(file);
                    context.log("lost " + file);
                } else {
                    restoreOldVersion(context, victim);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            victim.markDataLost();
            victim.start();
            CorruptionRecovery.recover(context, victim);
        }

        private void restoreOldVersion(FaultContext context, PeerUnderTest victim) throws IOException {
            Path old = Files.createTempFile("cairn-chaos", ".old");
            try {
                // Otherwise the peer might delete the file during the copy.
                victim.pause();
                Path file = any(context, victim);
                Files.copy(file, old, StandardCopyOption.REPLACE_EXISTING);
                victim.resume();
                Await.pause(age);
                victim.kill();
                Files.createDirectories(file.getParent());
                Files.copy(old, file, StandardCopyOption.REPLACE_EXISTING);
                context.log(file + " was replaced with its version from " + age.toMillis() + " ms ago");
            } finally {
                Files.delete(old);
            }
        }

        private static Path any(FaultContext context, PeerUnderTest victim) {
            List<Path> files = CorruptionRecovery.files(victim, BitFlip.Where.ANY);
            return files.get(context.random().nextInt(files.size()));
        }
    }

    /** Appends a partially written entry to a killed peer's Raft log. */
    record TornEntry(int bytes) implements FileFault {
        @Override
        public boolean mayLoseData() {
            return true;
        }

        @Override
        public void inject(FaultContext context) {
            PeerUnderTest victim = context.peer(Target.FOLLOWER);
            context.allowExit(victim);
            victim.kill();
            Path open = new RaftLogDirectory(victim)
                    .openSegment()
                    .orElseThrow(() -> new IllegalStateException(victim.name() + " has no open log file"));
            byte[] torn = new byte[bytes];
            context.random().nextBytes(torn);
            try (RandomAccessFile file = new RandomAccessFile(open.toFile(), "rw")) {
                long end = used(open);
                file.seek(end);
                file.write(torn);
                context.log(bytes + " bytes of a torn entry at " + end + " of " + open);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            victim.start();
            CorruptionRecovery.recover(context, victim);
        }

        /** Returns the file's length in bytes, excluding the preallocated zeros at its end. */
        static long used(Path file) {
            try {
                byte[] all = Files.readAllBytes(file);
                int end = all.length;
                while (end > 0 && all[end - 1] == 0) {
                    end--;
                }
                return end;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}

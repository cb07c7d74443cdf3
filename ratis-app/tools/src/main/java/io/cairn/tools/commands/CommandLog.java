package io.cairn.tools.commands;

import io.cairn.api.admin.CommittedEntries;
import io.cairn.api.admin.CommittedEntry;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.directory.SurvivingDirectory;
import io.cairn.consensus.raft.EntryConsumer;
import io.cairn.consensus.ratis.storage.RaftLogContents;
import io.cairn.store.batch.Entry;
import io.cairn.store.batch.EntryCodec;
import io.cairn.store.command.Batch;
import io.cairn.store.command.Command;
import io.cairn.store.command.CommandText;
import io.cairn.store.command.Envelope;
import io.cairn.store.command.MalformedBatchException;
import io.cairn.store.command.Trait;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.FaultException;
import io.cairn.tools.ToolException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads the most recent commands in a Raft log, oldest first. The log reaches back only to a peer's last purge. Entries
 * that only advance the time or open a session are left out. Each method blocks.
 */
public final class CommandLog {
    /** The maximum number of commands that can be requested, which bounds the memory of the result. */
    public static final int LIMIT_MAX = 100_000;

    private final int limit;
    private final Deque<LoggedCommand> newest = new ArrayDeque<>();

    private CommandLog(int limit) {
        if (limit < 1 || limit > LIMIT_MAX) {
            throw ToolException.badArguments("--limit must be from 1 to " + LIMIT_MAX);
        }
        this.limit = limit;
    }

    /**
     * Reads the committed commands from the first of the client's endpoints that responds. Needs the root role, and a
     * leader.
     *
     * @param timeout the timeout for each page of about 1 MiB
     */
    public static List<LoggedCommand> ofCluster(CairnClient client, int limit, Duration timeout) throws IOException {
        CairnException failure = null;
        for (String endpoint : client.endpoints()) {
            try {
                return ofPeer(
                        (cluster, first) -> CommittedEntries.parseFrom(
                                client.backups().readEntries(endpoint, cluster, first, Optional.empty(), timeout)),
                        limit);
            } catch (CairnException e) {
                failure = e;
            }
        }
        throw Objects.requireNonNull(failure);
    }

    private interface Pages {
        CommittedEntries read(long clusterId, long firstIndex) throws IOException;
    }

    /**
     * Reads the newest commands of a peer. The number of commands per entry is unknown, so each attempt reads twice as
     * many entries as the previous attempt.
     */
    private static List<LoggedCommand> ofPeer(Pages pages, int limit) throws IOException {
        CommittedEntries end = pages.read(0, 1);
        for (long entries = limit; ; entries *= 2) {
            CommandLog log = new CommandLog(limit);
            long first = Math.max(1, end.getStateIndex() - entries + 1);
            long oldest = log.read(pages, end, first);
            if (log.newest.size() == limit || first == 1 || oldest > first) {
                return List.copyOf(log.newest);
            }
        }
    }

    /**
     * Collects the commands from the index {@code first} on. Returns the index of the first entry that was read, which
     * is higher if the peer has purged entries, or {@link Long#MAX_VALUE} if there was none.
     */
    private long read(Pages pages, CommittedEntries end, long first) throws IOException {
        CommittedEntries page = pages.read(end.getClusterId(), first);
        long oldest = page.getEntriesCount() == 0 ? Long.MAX_VALUE : page.getFirstIndex();
        while (page.getEntriesCount() > 0) {
            long index = page.getFirstIndex();
            for (CommittedEntry entry : page.getEntriesList()) {
                if (entry.hasCommands()) {
                    add(index, decode(entry, index));
                }
                index++;
            }
            if (index > end.getStateIndex()) {
                break;
            }
            page = pages.read(end.getClusterId(), index);
        }
        return oldest;
    }

    private static Entry decode(CommittedEntry entry, long index) {
        try {
            return EntryCodec.decode(entry.getCommands().asReadOnlyByteBuffer());
        } catch (MalformedBatchException e) {
            throw new ToolException("this build cannot read entry " + index + " (" + e.getMessage()
                    + "); use the build that the peers run");
        }
    }

    /**
     * Reads the commands in the data directory of a stopped peer, and changes nothing. The last commands may never have
     * been committed.
     *
     * @param problems receives a line if the Raft log is corrupt, in which case the result ends there
     */
    public static List<LoggedCommand> ofDirectory(Path path, int limit, Consumer<String> problems) throws IOException {
        CommandLog log = new CommandLog(limit);
        try (SurvivingDirectory directory = SurvivingDirectory.open(path)) {
            RaftLogContents.RaftLogCorruption corruption =
                    directory.raftLog().read(0, log.new Collector()).corruption();
            if (corruption != null && !corruption.torn()) {
                problems.accept(
                        "the Raft log can be read only up to entry " + (corruption.index() - 1) + ": " + corruption);
            }
        } catch (StartRefusedException | FaultException e) {
            throw new ToolException(String.valueOf(e.getMessage()), e);
        }
        return List.copyOf(log.newest);
    }

    private void add(long index, Entry entry) {
        Instant time = Instant.ofEpochMilli(entry.timeMillis());
        for (Batch batch : entry.batches()) {
            for (Envelope sent : batch.commands()) {
                for (Command command : shown(sent.command())) {
                    newest.add(new LoggedCommand(index, time, CommandText.shown(sent.user()), command.describe()));
                    if (newest.size() > limit) {
                        newest.remove();
                    }
                }
            }
        }
    }

    private static List<? extends Command> shown(Command command) {
        return command.terms().has(Trait.HOUSEKEEPING) ? List.of() : command.parts();
    }

    private final class Collector implements EntryConsumer {
        @Override
        public void apply(EntryId entryId, Entry entry, int bytes) {
            add(entryId.index(), entry);
        }

        @Override
        public void configuration(EntryId entryId, Configuration configuration) {}

        @Override
        public void advance(EntryId entryId) {}
    }
}

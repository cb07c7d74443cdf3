package io.cairn.chaos.load;

import io.cairn.chaos.cluster.JournalMachine;
import io.cairn.chaos.history.LogCall.Append.Way;
import io.cairn.chaos.history.LogCall.Ending;
import io.cairn.chaos.load.Workload.Actor;
import io.cairn.client.Kv;
import io.cairn.client.Log;
import io.cairn.client.Op;
import io.cairn.client.Txn;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Sends so many different requests at a time that the client combines them into batches of writes and of reads. */
final class BurstWriter implements Actor {
    private static final Duration PACE = Duration.ofMillis(200);

    /** The number of transactions, and of queries, per burst. The client sends the first four of each in calls of their own. */
    private static final int UNORDERED = 8;

    private final LogCaller caller;
    private final List<String> logs;
    private final String journal;

    BurstWriter(LogCaller caller, List<String> logs, String journal) {
        this.caller = caller;
        this.logs = logs;
        this.journal = journal;
    }

    @Override
    public Duration act() {
        List<CompletableFuture<?>> calls = new ArrayList<>();
        for (int i = 0; i < UNORDERED; i++) {
            calls.add(appendInTransaction(logs.get(i % logs.size())));
            calls.add(caller.queryAsync(journal));
        }
        for (String verb : List.of(JournalMachine.STEP, JournalMachine.REJECT, JournalMachine.STEP)) {
            logs.forEach(log -> calls.add(append(log)));
            calls.add(CommandSubmitter.send(caller, journal, verb, "none", 0));
        }
        calls.forEach(CompletableFuture::join);
        return PACE;
    }

    private CompletableFuture<Ending> append(String log) {
        String record = caller.unique();
        Log.Async async = caller.client().log(log).async();
        return caller.append(log, Way.QUEUED, List.of(record), 0, () -> async.append(record));
    }

    private CompletableFuture<Ending> appendInTransaction(String log) {
        String record = caller.unique();
        Kv.Async kv = caller.client().kv().async();
        return caller.append(
                log,
                Way.SINGLE,
                List.of(record),
                0,
                () -> kv.commit(Txn.when().then(Op.append(log, record)))
                        .thenApply(result -> ((Kv.AppendResult) result.results().get(0)).position()));
    }

    @Override
    public void close() {
        caller.close();
    }
}

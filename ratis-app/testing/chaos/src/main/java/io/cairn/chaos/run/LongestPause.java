package io.cairn.chaos.run;

import com.google.protobuf.Message;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.chaos.history.History;
import io.cairn.chaos.history.Invocation;
import io.cairn.chaos.history.Invocation.Completion;
import io.cairn.chaos.load.Workload;
import java.time.Duration;
import java.util.Locale;

/** The longest time in which no endpoint acknowledged a write, and in which none served a linearizable read. */
record LongestPause(Duration writes, Duration reads) {
    /** @param history the history of probes that ran continuously between the two times */
    static LongestPause of(History history, long from, long to) {
        return new LongestPause(
                longest(history, PutRequest.class, from, to), longest(history, RangeRequest.class, from, to));
    }

    private static Duration longest(History history, Class<? extends Message> kind, long from, long to) {
        long[] times = history.operations().stream()
                .filter(op -> op.peer().equals(Workload.ANY_PEER) && kind.isInstance(op.request()))
                .filter(op -> op.outcome() instanceof Completion.Acknowledged)
                .mapToLong(Invocation::returned)
                .filter(at -> at > from && at < to)
                .sorted()
                .toArray();
        long longest = 0;
        long last = from;
        for (long time : times) {
            longest = Math.max(longest, time - last);
            last = time;
        }
        return Duration.ofNanos(Math.max(longest, to - last));
    }

    static String seconds(Duration pause) {
        return String.format(Locale.ROOT, "%.1f", pause.toMillis() / 1e3);
    }

    @Override
    public String toString() {
        return "no write for " + seconds(writes) + " s, no linearizable read for " + seconds(reads) + " s";
    }
}

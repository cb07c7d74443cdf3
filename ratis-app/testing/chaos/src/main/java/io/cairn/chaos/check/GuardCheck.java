package io.cairn.chaos.check;

import com.google.protobuf.ByteString;
import io.cairn.api.etcd.Event;
import io.cairn.api.etcd.KeyValue;
import io.cairn.chaos.history.LogCall;
import io.cairn.chaos.history.LogCall.Append;
import io.cairn.chaos.history.LogCall.Append.Way;
import java.util.List;
import java.util.Map;

/**
 * Checks fencing. A guarded append is a transaction that appends a record and puts a key, on the condition that a lock
 * is held. It may take effect only at a revision at which the recorded watch events show that the lock existed. The
 * append and the put must take effect together or not at all.
 */
final class GuardCheck {
    private static final ByteString KEYS = ByteString.copyFromUtf8(LogCall.KEYS);

    private GuardCheck() {}

    /** Returns whether the event belongs to a lock or to a guarded append. */
    static boolean covers(Event event) {
        return event.getKv().getKey().startsWith(KEYS);
    }

    static List<Violation> check(LogHistory log, Evidence evidence) {
        Findings findings = new Findings("fencing");
        Map<ByteString, KeyValue> keys = evidence.log().state();
        boolean complete = log.isFinal();
        for (Append append : log.all(Append.class)) {
            if (append.way() == Way.GUARDED) {
                KeyValue key = keys.get(ByteString.copyFromUtf8(append.records().get(0)));
                if (key != null && wasFenced(key, evidence)) {
                    findings.add(
                            "it took effect at revision " + key.getModRevision() + ", when its lock was gone", append);
                }
                if (complete && (key != null) != (log.position(append) > 0)) {
                    findings.add(
                            key == null ? "there is a record, but no key" : "there is a key, but no record", append);
                }
            }
        }
        return findings.all();
    }

    /**
     * Returns whether the key was written while its lock did not exist. Returns false if the recorded history is
     * insufficient: either the write precedes the start of the history, or the watches missed a revision between that
     * start and the write.
     */
    private static boolean wasFenced(KeyValue key, Evidence evidence) {
        long revision = key.getModRevision();
        return revision > evidence.began()
                && evidence.timeline().at(revision - 1).get(key.getValue()) == null
                && evidence.log().between(evidence.began() + 1, revision).size() == revision - evidence.began();
    }
}

package io.cairn.conformance;

import com.google.protobuf.ByteString;
import io.cairn.api.etcd.TxnResponse;
import io.cairn.testkit.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Creates objects sequentially on its own thread and records each outcome. */
final class ObjectWriter implements AutoCloseable {
    private static final int OBJECTS_MAX = 100_000;

    private record Written(ByteString key, RpcResult result) {}

    private final Apiserver apiserver;
    private final String prefix;
    /** Confined to the writer thread until it exits. */
    private final List<Written> written = new ArrayList<>();

    private final Thread thread;
    private volatile boolean stopped;

    ObjectWriter(Apiserver apiserver, String prefix) {
        this.apiserver = apiserver;
        this.prefix = prefix;
        this.thread = new Thread(this::run, "object-writer");
        thread.setDaemon(true);
        thread.start();
    }

    private void run() {
        for (int i = 0; i < OBJECTS_MAX && !stopped; i++) {
            ByteString key = Apiserver.key(prefix + i);
            written.add(new Written(key, apiserver.next().call(Apiserver.write(key, 0, Apiserver.OBJECT))));
        }
    }

    /** Revisions of the acknowledged creates. Like {@link #unknown}, call only after {@link #stop}. */
    TreeSet<Long> created() {
        return written.stream()
                .filter(w -> w.result().message() instanceof TxnResponse response && response.getSucceeded())
                .map(w -> ServerPair.header(w.result()).orElseThrow().getRevision())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Keys of the unacknowledged creates, which may or may not exist. */
    Set<ByteString> unknown() {
        return written.stream()
                .filter(w -> w.result().message() == null)
                .map(Written::key)
                .collect(Collectors.toSet());
    }

    int size() {
        return written.size();
    }

    /** Blocks until the in-flight write completes. */
    void stop() {
        stopped = true;
        Await.termination(thread);
    }

    @Override
    public void close() {
        stop();
    }
}

import io.cairn.client.ConsumerOptions;
import io.cairn.client.Log;
import io.cairn.common.Bytes;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Cairn's client with its default settings. The argument is the endpoints. */
record CairnQueue(Log log) implements QueueLoad.Client {
    public static void main(String[] args) throws Exception {
        QueueLoad.serve(() -> new CairnQueue(Clients.connect(args[0].split(",")).log("jobs")));
    }

    @Override
    public CompletableFuture<?> append(byte[] job) {
        return log.async().append(Bytes.unsafeWrap(job));
    }

    @Override
    public AutoCloseable work(int concurrency, Runnable handler) {
        return log.work("workers", ConsumerOptions.DEFAULTS.concurrency(concurrency), job -> {
            handler.run();
            return List.of();
        });
    }

    @Override
    public long open() {
        return log.cursors().get(0).lag();
    }
}

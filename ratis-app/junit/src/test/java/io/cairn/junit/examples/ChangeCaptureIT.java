package io.cairn.junit.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.client.CairnClient;
import io.cairn.client.Op;
import io.cairn.client.Txn;
import io.cairn.junit.CairnTest;
import io.cairn.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@CairnTest
@Tag("slow")
class ChangeCaptureIT {
    @Test
    @Timeout(120)
    void shouldContinueBehindATornLine(CairnClient client, @TempDir Path directory) throws Exception {
        client.kv().put("a", "1");
        client.kv().commit(Txn.when().then(Op.delete("a"), Op.put("b", "2")));
        Path file = Files.writeString(directory.resolve("changes"), "2 put a=1\n3 delete a");
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try {
            Future<?> capture = thread.submit(() -> {
                ChangeCapture.main(new String[] {client.endpoints().get(0), file.toString()});
                return null;
            });
            client.kv().put("c", "3");
            Await.until(
                    "the last change is captured",
                    () -> capture.isDone() || Files.readString(file).endsWith("c=3\n"));
            assertEquals(List.of("2 put a=1", "3 delete a put b=2", "4 put c=3"), Files.readAllLines(file));
        } finally {
            thread.shutdownNow();
        }
    }
}

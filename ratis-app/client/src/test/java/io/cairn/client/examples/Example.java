package io.cairn.client.examples;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.Compare;
import io.cairn.client.DeleteOptions;
import io.cairn.client.KeyRange;
import io.cairn.client.KeyValue;
import io.cairn.client.Op;
import io.cairn.client.Start;
import io.cairn.client.Txn;
import java.util.concurrent.CompletableFuture;

/** The README example. Arguments: one or more endpoints, such as {@code 127.0.0.1:2379 127.0.0.1:22379}. */
public final class Example {
    private Example() {}

    /** Runs against the cluster at the given endpoints. Throws on any unexpected result. */
    public static void main(String[] endpoints) {
        try (CairnClient client = CairnClient.connect(endpoints)) {
            long revision = client.kv().put("trail/length", "12 km").header().revision();
            KeyValue length = client.kv().get("trail/length").orElseThrow();
            System.out.println(length.key().text() + " is " + length.value().text() + " at revision " + revision);

            client.log("trail/sightings").append("a marmot");
            Txn claim = Txn.when(Compare.missing("trail/guide"))
                    .then(Op.put("trail/guide", "ana"), Op.append("trail/guides", "ana"))
                    .otherwise(Op.get("trail/guide"));
            System.out.println("became the guide: " + client.kv().commit(claim).succeeded());
            client.log("trail/guides")
                    .read(Start.OLDEST)
                    .forEach(guide -> System.out.println(guide.value().text()));

            CompletableFuture<Integer> keys =
                    client.kv().async().getAll("trail/").thenApply(all -> all.size());
            System.out.println("keys under trail/: " + keys.join());

            client.members().list().members().forEach(member -> System.out.println("member " + member.name()));
            client.kv().delete(KeyRange.prefix("trail/"), DeleteOptions.DEFAULTS);
        } catch (CairnException e) {
            boolean again = e.applied() == Applied.NO;
            System.err.println(e.kind() + ": " + e.getMessage() + (again ? " (safe to try again)" : ""));
            throw e;
        }
    }
}

package shop;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CursorConsumer;
import io.cairn.client.Start;
import io.cairn.common.Codec;
import java.time.Duration;

/** The client. It sells more tea than there is, and prints the invoices. Its arguments are the endpoints. */
public final class Main {
    private Main() {}

    public static void main(String[] endpoints) throws InterruptedException {
        try (CairnClient client = CairnClient.connect(endpoints.length > 0 ? endpoints : new String[] {"127.0.0.1:2379"});
                CursorConsumer _ = Billing.start(client)) {
            client.machine().submit(new Shop.Restock("tea", 3));
            order(client, new Shop.Order("ana", "tea", 2));
            order(client, new Shop.Order("bo", "tea", 2));
            client.log(Billing.INVOICES).typed(Codec.STRING).read(Start.OLDEST).forEach(System.out::println);
        }
    }

    /** Places an order, and waits for its invoice. */
    private static void order(CairnClient client, Shop.Order order) throws InterruptedException {
        try {
            var placed = client.machine().submitSequenced(order, "");
            boolean billed = client.log(Shop.ORDERS).awaitCursor(Billing.CURSOR, placed.sequence(), Duration.ofMinutes(1));
            System.out.println(order.customer() + ": " + (billed ? "billed" : "not billed yet"));
        } catch (CairnException e) {
            System.out.println(order.customer() + ": " + e.rejectionCode().orElseThrow(() -> e));
        }
    }
}

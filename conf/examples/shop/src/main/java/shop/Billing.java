package shop;

import io.cairn.client.CairnClient;
import io.cairn.client.ConsumerOptions;
import io.cairn.client.CursorConsumer;
import io.cairn.client.Op;
import java.util.List;

/** The consumer. An invoice commits together with the cursor, so a crash neither loses nor repeats one. */
final class Billing {
    static final String CURSOR = "billing";
    static final String INVOICES = "invoices";

    private Billing() {}

    static CursorConsumer start(CairnClient client) {
        return client.log(Shop.ORDERS)
                .consume(CURSOR, ConsumerOptions.DEFAULTS, Shop.ORDER, (order, _) -> bill(order));
    }

    private static List<Op> bill(Shop.Order order) {
        return List.of(Op.append(INVOICES, order.customer() + " owes for " + order.quantity() + " " + order.item()));
    }
}

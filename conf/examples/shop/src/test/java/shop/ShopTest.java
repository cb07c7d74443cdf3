package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.junit.MachineTester;
import io.cairn.statemachine.Rejection;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Runs the state machine without a cluster. The tester also fails if it is not deterministic. */
class ShopTest {
    @Test
    void shouldSellOnlyWhatIsInStock() {
        try (MachineTester shop = MachineTester.of(Shop::new)) {
            Shop.Order order = new Shop.Order("ana", "tea", 2);
            shop.submit(new Shop.Restock("tea", 3));

            assertEquals(1, shop.submit(order));
            assertEquals(
                    Optional.of("SOLD_OUT"),
                    assertThrows(Rejection.class, () -> shop.submit(order)).code());

            assertEquals(1, shop.query(new Shop.Stock("tea")));
            assertEquals(List.of(order), shop.log(Shop.ORDERS, Shop.ORDER));
        }
    }
}

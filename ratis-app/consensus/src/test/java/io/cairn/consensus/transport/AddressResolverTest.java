package io.cairn.consensus.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.testkit.Await;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class AddressResolverTest {
    private final InetAddress first = ip(1);
    private final InetAddress second = ip(2);
    private volatile AddressResolver.NameService names = host -> new InetAddress[] {first, second};
    private final AddressResolver resolver = new AddressResolver(host -> names.lookUp(host));

    private static InetAddress ip(int last) {
        return new InetSocketAddress("127.0.0." + last, 0).getAddress();
    }

    private InetAddress preferred() {
        return resolver.resolve("peer").orTimeout(1, TimeUnit.MINUTES).join().get(0);
    }

    @Test
    void shouldPreferTheAddressThatWorkedWhileTheHostHasIt() {
        assertEquals(first, preferred());
        resolver.connected("peer", second);
        assertEquals(second, preferred());
        names = host -> new InetAddress[] {ip(3)};
        Await.until("the host has moved", () -> preferred().equals(ip(3)));
    }

    @Test
    void shouldFallBackWhenTheNameServiceFails() {
        names = host -> {
            throw new UnknownHostException(host);
        };
        assertThrows(CompletionException.class, this::preferred);
        resolver.connected("peer", second);
        assertEquals(second, preferred());
    }

    @Test
    void shouldFallBackWhenTheNameServiceIsSilent() {
        CompletableFuture<InetAddress[]> late = new CompletableFuture<>();
        names = host -> late.join();
        resolver.connected("peer", second);
        assertEquals(second, preferred());
        late.cancel(false);
    }
}

package io.cairn.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.client.CairnClient;
import io.cairn.client.ConsumerOptions;
import io.cairn.client.Delivery;
import io.cairn.client.Job;
import io.cairn.client.LogRecord;
import io.cairn.client.Op;
import io.cairn.client.Start;
import io.cairn.client.Txn;
import io.cairn.client.admin.Auth;
import io.cairn.common.Codec;
import io.cairn.common.NewRecord;
import io.cairn.embedded.CairnCluster;
import io.cairn.junit.CairnTest;
import io.cairn.testkit.Await;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.autoproxy.BeanNameAutoProxyCreator;
import org.springframework.aop.support.AopUtils;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.LockRegistry;

/** Small real applications against a real cluster. */
@CairnTest
class CairnStarterIT {
    private static final long TIMEOUT_SECONDS = 120;

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Measured {
        @Bean
        MeterRegistry meters() {
            return new SimpleMeterRegistry();
        }
    }

    private static ConfigurableApplicationContext start(Class<?> application, String... properties) {
        List<String> arguments = new ArrayList<>();
        for (String property : properties) {
            arguments.add("--" + property);
        }
        SpringApplication spring = new SpringApplication(application);
        spring.setWebApplicationType(WebApplicationType.NONE);
        return spring.run(arguments.toArray(String[]::new));
    }

    private static String endpoints(CairnCluster cluster) {
        return "cairn.endpoints=" + String.join(",", cluster.endpoints());
    }

    @Test
    void shouldConnectAndReportHealthAndMetrics(CairnCluster cluster) {
        CairnClient client;
        try (ConfigurableApplicationContext spring = start(Measured.class, endpoints(cluster))) {
            client = spring.getBean(CairnClient.class);
            client.kv().put("greeting", "hello");
            Health health = health(spring);
            assertEquals(Status.UP, health.getStatus());
            assertTrue((long) health.getDetails().get("revision") > 1);
            Await.until(
                    "the put is timed",
                    () -> spring
                            .getBean(MeterRegistry.class)
                            .find("cairn.client.calls")
                            .tags("method", "KV/Put", "outcome", "OK")
                            .timers()
                            .stream()
                            .anyMatch(timer -> timer.count() == 1));
        }
        assertThrows(
                IllegalStateException.class, () -> client.kv().get("greeting"), "it is closed with the application");
    }

    private static Health health(ConfigurableApplicationContext spring) {
        Health health =
                spring.getBean("cairnHealthIndicator", HealthIndicator.class).health();
        assertNotNull(health);
        return health;
    }

    @Test
    void shouldBeUpWithoutPermissionsButDownWithAWrongPassword() {
        try (CairnCluster secured = CairnCluster.start(1)) {
            Auth auth = secured.client().auth();
            auth.addUser("ana", "right");
            auth.addUserWithoutPassword("root");
            auth.grantRole("root", "root");
            auth.enable();
            Map.of("right", Status.UP, "wrong", Status.DOWN).forEach((password, expected) -> {
                try (var spring =
                        start(Application.class, endpoints(secured), "cairn.user=ana", "cairn.password=" + password)) {
                    assertEquals(expected, health(spring).getStatus());
                }
            });
        }
    }

    @Test
    void shouldStartWithoutAClusterAndBeDown() {
        try (ConfigurableApplicationContext spring =
                start(Application.class, "cairn.endpoints=127.0.0.1:1", "cairn.connect-timeout=100ms")) {
            assertEquals(Status.DOWN, health(spring).getStatus());
        }
    }

    @Test
    void shouldNameTheInvalidProperty() {
        Exception wrong = assertThrows(
                Exception.class,
                () -> start(Application.class, "cairn.tls.certificate=client.pem")
                        .close());
        Throwable cause = wrong;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        assertTrue(String.valueOf(cause.getMessage()).contains("cairn.tls.key"), cause::toString);
    }

    static class Mailer {
        @CairnListener(log = "mails", cursor = "shop/mailer")
        void send(String mail) {}
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Mailing {
        @Bean
        Mailer mailer() {
            return new Mailer();
        }
    }

    @Test
    void shouldApplyOrRejectEachPropertyOfAListener(CairnCluster cluster) {
        try (ConfigurableApplicationContext spring =
                start(Mailing.class, endpoints(cluster), "cairn.listeners.shop/mailer.enabled=false")) {
            assertEquals(List.of(), spring.getBean(CairnListeners.class).consumers("shop/mailer"));
        }
        for (String wrong : List.of(
                "cairn.listeners.shop/mailer.strat=end",
                "cairn.listeners.mailer.start=end",
                "cairn.listener.strat=end")) {
            Exception rejected = assertThrows(
                    Exception.class,
                    () -> start(Mailing.class, endpoints(cluster), wrong).close(),
                    wrong);
            assertTrue(rejected.getCause().getMessage().contains("cairn.listener"), rejected.getCause()::toString);
        }
    }

    /** Spring's leader initiator detects lost leadership only through its lock, which it reacquires repeatedly. */
    @Test
    void shouldNotifySpringOfLostLeadership(CairnCluster cluster) throws Exception {
        BlockingQueue<String> events = new LinkedBlockingQueue<>();
        DefaultCandidate candidate = new DefaultCandidate("one", "boss") {
            @Override
            public void onGranted(Context context) {
                events.add("granted");
            }

            @Override
            public void onRevoked(Context context) {
                events.add("revoked");
            }
        };
        try (ConfigurableApplicationContext spring = start(Application.class, endpoints(cluster))) {
            LockRegistryLeaderInitiator initiator =
                    new LockRegistryLeaderInitiator(spring.getBean(LockRegistry.class), candidate);
            initiator.setHeartBeatMillis(10);
            initiator.setBusyWaitMillis(10);
            initiator.start();
            assertEquals("granted", events.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS));
            cluster.client()
                    .kv()
                    .getAll("spring/boss/")
                    .forEach(lock -> cluster.client().leases().revoke(lock.lease()));
            assertEquals("revoked", events.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS));
            assertEquals("granted", events.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS), "it queues again");
            initiator.stop();
        }
    }

    @Test
    void shouldLockForSpringIntegration(CairnCluster cluster) throws Exception {
        try (ConfigurableApplicationContext one = start(Application.class, endpoints(cluster));
                ConfigurableApplicationContext other = start(Application.class, endpoints(cluster))) {
            LockRegistry<?> registry = one.getBean(LockRegistry.class);
            Lock theirs = other.getBean(LockRegistry.class).obtain("orders/1");
            registry.obtain("orders/1").lock();
            assertTrue(registry.obtain("orders/1").tryLock(), "it has that already");
            assertFalse(theirs.tryLock());
            FutureTask<Boolean> neighbour =
                    new FutureTask<>(() -> registry.obtain("orders/1").tryLock());
            new Thread(neighbour).start();
            assertFalse(neighbour.get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
            assertTrue(registry.obtain("orders").tryLock(), "another one, though a directory of it in the store");
            registry.obtain("orders").unlock();
            registry.obtain("orders/1").unlock();
            assertFalse(theirs.tryLock(10, TimeUnit.MILLISECONDS));
            registry.obtain("orders/1").unlock();
            assertTrue(theirs.tryLock(TIMEOUT_SECONDS, TimeUnit.SECONDS));
            assertThrows(
                    IllegalMonitorStateException.class,
                    () -> registry.obtain("orders/1").unlock());

            cluster.client()
                    .kv()
                    .getAll("spring/")
                    .forEach(lock -> cluster.client().leases().revoke(lock.lease()));
            registry.obtain("orders/1").lock();
            assertThrows(ConcurrentModificationException.class, theirs::unlock);
            registry.obtain("orders/1").unlock();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Listening {
        private final BlockingQueue<Object> heard = new LinkedBlockingQueue<>();

        @EventListener
        void changed(CairnConfigChangedEvent change) {
            heard.add(change.names());
        }

        @EventListener
        void granted(OnGrantedEvent event) {
            heard.add(event.getRole());
        }
    }

    private static Object heard(ConfigurableApplicationContext spring) throws InterruptedException {
        return spring.getBean(Listening.class).heard.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    @Test
    void shouldImportPropertiesAndRefreshThem(CairnCluster cluster, CairnClient client) throws Exception {
        client.kv().put("config/shop/cart/limit", "5");
        try (ConfigurableApplicationContext spring =
                start(Listening.class, endpoints(cluster), "spring.config.import=cairn:config/shop")) {
            assertEquals("5", spring.getEnvironment().getProperty("cart.limit"));
            client.kv().put("config/shopping/other", "1");
            client.kv()
                    .commit(Txn.when()
                            .then(Op.delete("config/shop/cart/limit"), Op.put("config/shop/cart.maxItems", "7")));
            assertEquals(Set.of("cart.limit", "cart.maxItems"), heard(spring));
            assertNull(spring.getEnvironment().getProperty("cart.limit"));
            assertEquals(
                    7,
                    Binder.get(spring.getEnvironment())
                            .bind("cart.max-items", Integer.class)
                            .get());
        }
        assertTrue(Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().equals("cairn-config")));
    }

    @Test
    void shouldStartWithoutItsPropertiesOnlyIfTheyAreOptional() {
        String nobody = "cairn.endpoints=127.0.0.1:1";
        String hurry = "cairn.connect-timeout=100ms";
        Exception refused = assertThrows(
                IllegalStateException.class,
                () -> start(Application.class, nobody, hurry, "spring.config.import=cairn:config"));
        assertTrue(String.valueOf(refused.getMessage()).startsWith("cannot import cairn:config"), refused::toString);
        start(Application.class, nobody, hurry, "spring.config.import=optional:cairn:config")
                .close();
    }

    @Test
    void shouldElectALeaderForARole(CairnCluster cluster, CairnClient client) throws Exception {
        try (ConfigurableApplicationContext spring =
                start(Listening.class, endpoints(cluster), "cairn.leader.role=mailer")) {
            assertEquals("mailer", heard(spring));
            assertEquals(1, client.kv().getAll("spring/mailer/").size());
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Billing {
        @Bean
        ConsumerOptions impatient() {
            return ConsumerOptions.DEFAULTS.maxAttempts(1);
        }

        @CairnListener(prefix = "${billing.prefix}", cursor = "billing", options = "impatient")
        Op bill(LogRecord order) {
            return Op.append("invoices", "" + Integer.parseInt(order.value().text()));
        }

        @CairnListener(log = "invoices", cursor = "mailing")
        List<Op> mail(List<LogRecord> invoices) {
            return invoices.stream()
                    .map(invoice -> Op.append("mails", invoice.value()))
                    .toList();
        }
    }

    @Test
    void shouldRunListenersForAsLongAsTheApplication(CairnCluster cluster) {
        CairnClient client = cluster.client();
        List.of("1", "poison", "2").forEach(client.log("order/1")::append);
        ConfigurableApplicationContext spring = start(Billing.class, endpoints(cluster), "billing.prefix=order/");
        try (spring) {
            Await.until("both are mailed", () -> client.log("mails").info().next() == 3);
            assertEquals(2, client.log("dead-letter/billing").info().next());
        }
        assertTrue(Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().startsWith("cairn-consumer")));
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Sending {
        @CairnListener(log = "mails", tag = "urgent", queue = "senders")
        Op send(String mail, Job job) {
            if (mail.equals("flaky") && job.attempt() == 1) {
                throw job.retryAfter(Duration.ofMillis(1));
            }
            return Op.append("sent", mail + job.attempt());
        }
    }

    @Test
    void shouldRunAListenerAsAWorkerOfAQueue(CairnCluster cluster) {
        CairnClient client = cluster.client();
        client.log("mails").append(NewRecord.of("flaky").tag("urgent"));
        client.log("mails").append("untagged");
        client.log("mails").append(NewRecord.of("plain").tag("urgent"));
        ConfigurableApplicationContext spring = start(Sending.class, endpoints(cluster));
        try (spring) {
            Await.until("both are sent", () -> client.log("sent").info().next() == 3);
            assertEquals(
                    Set.of("flaky2", "plain1"),
                    Set.copyOf(client.log("sent")
                            .typed(Codec.STRING)
                            .read(Start.OLDEST)
                            .toList()));
        }
    }

    record Scan(String door) {}

    interface Doors {
        Op open(Scan scan, Delivery delivery);
    }

    static final class Opener implements Doors {
        @Override
        @CairnListener(prefix = "scan/", cursor = "doors")
        public Op open(Scan scan, Delivery delivery) {
            if (scan.door().equals("stuck") && delivery.attempt() < 100) {
                throw new IllegalStateException("the door is stuck");
            }
            if (scan.door().equals("fatal")) {
                throw new OutOfMemoryError("simulated");
            }
            return Op.append("opened", scan.door() + delivery.attempt());
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Scanning {
        @Bean
        static BeanNameAutoProxyCreator proxies() {
            BeanNameAutoProxyCreator proxies = new BeanNameAutoProxyCreator();
            proxies.setBeanNames("doors");
            return proxies;
        }

        @Bean
        Doors doors() {
            return new Opener();
        }

        @CairnListener(log = "opened", cursor = "off")
        void count(List<String> doors) {}
    }

    @Test
    void shouldRunATypedListenerBehindAProxyAndReportItsEnd(CairnCluster cluster) {
        CairnClient client = cluster.client();
        client.log("scan/1").append("{\"door\": \"a\"}");
        try (ConfigurableApplicationContext spring = start(
                Scanning.class,
                endpoints(cluster),
                "spring.aop.auto=false",
                "cairn.listener.shards=2",
                "cairn.listener.max-backoff=10ms",
                "cairn.listeners.doors.shards=4",
                "cairn.listeners.off.enabled=false")) {
            assertTrue(AopUtils.isJdkDynamicProxy(spring.getBean("doors")));
            Await.until(
                    "the door is opened",
                    () -> client.log("opened")
                            .typed(Codec.STRING)
                            .read(Start.OLDEST)
                            .toList()
                            .equals(List.of("a1")));
            assertEquals(4, client.logs("scan/").cursors().get(0).shards());
            assertEquals(List.of(), spring.getBean(CairnListeners.class).consumers("off"));
            HealthIndicator health = spring.getBean("cairnHealthIndicator", HealthIndicator.class);
            assertEquals("UP", health.health().getStatus().getCode());

            client.log("scan/1").append("{\"door\": \"stuck\"}");
            Await.until(
                    "it is blocked",
                    () -> String.valueOf(health.health().getDetails().get("blockedListeners"))
                            .contains("the door is stuck"));
            client.log("scan/1").append("not JSON");
            Await.until(
                    "it continues", () -> client.log("dead-letter/doors").info().next() == 2);
            assertEquals("UP", health.health().getStatus().getCode());

            client.log("scan/1").append("{\"door\": \"fatal\"}");
            Await.until(
                    "it is down", () -> health.health().getStatus().getCode().equals("DOWN"));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class WrongListener {
        @CairnListener(log = "orders", cursor = "wrong")
        void handle(String order, int attempt) {}
    }

    @Test
    void shouldNotStartWithAListenerThatHasAnotherSignature() {
        Throwable failure = assertThrows(RuntimeException.class, () -> start(WrongListener.class))
                .getCause();
        assertEquals(
                "the @CairnListener WrongListener.handle must take a record or a value, optionally followed by a Delivery, or a list of records or values",
                failure.getMessage());
    }

    static class SlowMailer {
        final CountDownLatch started = new CountDownLatch(1);
        final CountDownLatch released = new CountDownLatch(1);

        @CairnListener(log = "slow-mails", cursor = "slow-mailer")
        void send(String mail) throws InterruptedException {
            started.countDown();
            released.await();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class SlowMailing {
        @Bean
        SlowMailer mailer() {
            return new SlowMailer();
        }
    }

    @Test
    void shouldLetSpringWaitForAHandlerInsteadOfBlockingIt(CairnCluster cluster) throws InterruptedException {
        try (ConfigurableApplicationContext spring = start(SlowMailing.class, endpoints(cluster))) {
            SlowMailer mailer = spring.getBean(SlowMailer.class);
            cluster.client().log("slow-mails").append("hello");
            assertTrue(mailer.started.await(TIMEOUT_SECONDS, TimeUnit.SECONDS));

            CountDownLatch stopped = new CountDownLatch(1);
            spring.getBean(CairnListeners.class).stop(stopped::countDown);
            assertEquals(1, stopped.getCount());
            mailer.released.countDown();
            assertTrue(stopped.await(TIMEOUT_SECONDS, TimeUnit.SECONDS));
            assertEquals(
                    0, cluster.client().log("slow-mails").cursors().getFirst().lag());
        }
    }
}

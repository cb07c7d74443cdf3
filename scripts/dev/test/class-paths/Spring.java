import io.cairn.client.CairnClient;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.concurrent.locks.Lock;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.web.reactive.function.client.WebClient;

/** Starts a web application on Netty with the starter, its imported configuration and its locks. */
final class Spring implements Host {
    @Override
    public void run(String endpoint) throws Exception {
        try (CairnClient client = CairnClient.connect(endpoint)) {
            client.kv().put("config/shop/limit", "3");
        }
        try (var spring = SpringApplication.run(
                Application.class,
                "--cairn.endpoints=" + endpoint,
                "--cairn.leader.role=shop",
                "--spring.config.import=cairn:config/shop",
                "--management.endpoint.health.show-components=always",
                "--server.port=0")) {
            Host.check("3", spring.getEnvironment().getProperty("limit"));
            ClientProbe.use(spring.getBean(CairnClient.class));
            Host.check(false, spring.getBean(MeterRegistry.class).find("cairn.client.calls").timers().isEmpty());
            Lock lock = spring.getBean(LockRegistry.class).obtain("orders");
            lock.lock();
            lock.unlock();
            String url = "http://127.0.0.1:" + spring.getEnvironment().getProperty("local.server.port");
            String health = WebClient.create(url).get().uri("/actuator/health").retrieve().bodyToMono(String.class).block();
            Host.check(SpringBootVersion.getVersion().startsWith("4."), health.contains("\"cairn\""));
        }
    }

    @EnableAutoConfiguration
    static class Application {}
}

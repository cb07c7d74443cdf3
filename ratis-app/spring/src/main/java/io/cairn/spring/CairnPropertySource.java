package io.cairn.spring;

import io.cairn.client.CairnClient;
import io.cairn.client.GetOptions;
import io.cairn.client.KeyRange;
import io.cairn.client.Kv;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.EnumerablePropertySource;

/**
 * Exposes the keys under a prefix, at one revision, as properties: {@code PREFIX/shop/limit} becomes
 * {@code shop.limit}. One thread reloads, and any thread may read.
 */
final class CairnPropertySource extends EnumerablePropertySource<String> {
    private volatile Map<String, String> properties = Map.of();

    CairnPropertySource(String prefix) {
        super(CairnConfigImport.SCHEME + prefix, prefix.endsWith("/") ? prefix : prefix + "/");
    }

    KeyRange keys() {
        return KeyRange.prefix(getSource());
    }

    /** Rereads all keys and returns what changed. */
    CairnConfigChangedEvent reload(CairnClient client) {
        Kv.GetResult read = client.kv().range(keys(), GetOptions.DEFAULTS);
        Map<String, String> before = properties;
        Map<String, String> after = new HashMap<>();
        read.kvs()
                .forEach(kv -> after.put(
                        kv.key().text().substring(getSource().length()).replace('/', '.'),
                        kv.value().text()));
        properties = after;
        Set<String> changed = Stream.concat(before.keySet().stream(), after.keySet().stream())
                .filter(key -> !Objects.equals(before.get(key), after.get(key)))
                .collect(Collectors.toSet());
        return new CairnConfigChangedEvent(changed, read.header().revision());
    }

    @Override
    public String[] getPropertyNames() {
        return properties.keySet().toArray(String[]::new);
    }

    @Override
    public @Nullable Object getProperty(String property) {
        return properties.get(property);
    }
}

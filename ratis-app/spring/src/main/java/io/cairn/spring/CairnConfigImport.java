package io.cairn.spring;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.ConfigDataResource;

/**
 * Implements {@code spring.config.import=cairn:PREFIX}, which imports the keys with that prefix as application
 * properties.
 */
final class CairnConfigImport
        implements ConfigDataLocationResolver<CairnConfigImport.Keys>, ConfigDataLoader<CairnConfigImport.Keys> {
    static final String SCHEME = "cairn:";

    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return location.hasPrefix(SCHEME);
    }

    @Override
    public List<Keys> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return List.of(new Keys(location, context.getBinder().bindOrCreate("cairn", CairnProperties.class)));
    }

    /**
     * Reads the imported keys with a temporary client, because no beans exist yet. An optional import starts empty if
     * the cluster is down.
     */
    @Override
    public ConfigData load(ConfigDataLoaderContext context, Keys keys) {
        CairnPropertySource source = new CairnPropertySource(keys.location.getNonPrefixedValue(SCHEME));
        try (CairnClient client = keys.cluster.client().build()) {
            source.reload(client);
        } catch (CairnException e) {
            if (!keys.location.isOptional() || !e.isTransient()) {
                throw new IllegalStateException("cannot import " + keys + ": " + e.getMessage(), e);
            }
        }
        return new ConfigData(List.of(source));
    }

    /** The keys of one import. Equality is by location, because Spring imports equal resources only once. */
    static final class Keys extends ConfigDataResource {
        private final ConfigDataLocation location;
        private final CairnProperties cluster;

        Keys(ConfigDataLocation location, CairnProperties cluster) {
            this.location = location;
            this.cluster = cluster;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Keys keys && location.equals(keys.location);
        }

        @Override
        public int hashCode() {
            return location.hashCode();
        }

        @Override
        public String toString() {
            return location.toString();
        }
    }
}

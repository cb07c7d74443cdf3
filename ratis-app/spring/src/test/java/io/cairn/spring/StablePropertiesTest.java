package io.cairn.spring;

import io.cairn.testkit.Checkout;
import io.cairn.testkit.SavedList;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** Compares the {@code cairn.*} properties and their types with those of all releases. */
class StablePropertiesTest {
    /** Spring Boot's annotation processor generates this file from {@link CairnProperties}. */
    private static final Path METADATA =
            Checkout.ROOT.resolve("ratis-app/spring/target/classes/META-INF/spring-configuration-metadata.json");

    @Test
    void shouldKeepTheProperties() throws IOException {
        SavedList.read("spring-properties")
                .assertMatches(new JsonMapper()
                        .readTree(METADATA)
                        .get("properties")
                        .valueStream()
                        .map(property -> property.get("name").asString() + " "
                                + property.get("type").asString())
                        .toList());
    }
}

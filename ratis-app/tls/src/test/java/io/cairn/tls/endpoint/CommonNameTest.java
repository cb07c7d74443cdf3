package io.cairn.tls.endpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.tls.Authority;
import io.cairn.tls.Profile;
import io.cairn.tls.Profile.Use;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommonNameTest {
    private static final Authority AUTHORITY = Authority.create("test", Duration.ofHours(1));

    /** A subject string lists its components in the reverse of their order in the certificate. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "CN=alice | alice",
                "O=system:masters,CN=kube-apiserver-etcd-client | kube-apiserver-etcd-client",
                "CN=last,CN=first | last",
                "CN=a\\,b\\=c | a,b=c",
                "CN=alice+OU=people,O=x | alice",
                "O=nobody | ''",
            })
    void shouldUseTheLastCommonName(String subject, String name) {
        Instant now = Instant.now();
        Profile profile = new Profile(subject, List.of(), Set.of(Use.CLIENT), now, now.plusSeconds(60));
        assertEquals(name, CommonName.of(AUTHORITY.issue(profile).certificate()));
    }
}

package io.cairn.common;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VersionTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            clean clone    | 0123456789abcdef0123456789abcdef01234567 | false | $Format:%H$ | 1.2.3+0123456789
            changed clone  | 0123456789abcdef0123456789abcdef01234567 | true  | $Format:%H$ | 1.2.3+0123456789.dirty
            git archive    | '' | false | fedcba9876543210fedcba9876543210fedcba98 | 1.2.3+fedcba9876
            copied sources | ''            | false | $Format:%H$ | 1.2.3
            no git program | ${git.commit} | false | $Format:%H$ | 1.2.3
            """)
    void shouldNameTheCommitIfKnown(String source, String commit, String dirty, String archived, String expected) {
        Properties build = new Properties();
        build.setProperty("version", "1.2.3");
        build.setProperty("commit", commit);
        build.setProperty("dirty", dirty);
        build.setProperty("archivedCommit", archived);

        assertEquals(expected, Version.of(build), source);
    }

    @Test
    void shouldReadWhatTheBuildRecorded() {
        String version = Version.current();

        assertTrue(version.matches("\\d+\\.\\d+\\.\\d+(-[\\w.]+)?(\\+\\p{XDigit}{10}(\\.dirty)?)?"), version);
    }
}

package io.cairn.consensus.directory;

import io.cairn.common.DurableFiles;
import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.directory.Identity.Phase;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.CrashPoint;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/**
 * Stores an {@link Identity} as a properties file with a checksum. The file is replaced atomically, and is durable when
 * a method returns.
 */
public final class IdentityFile {
    public static final String NAME = "identity";

    private static final String FORMAT = "4";

    private final Path file;

    public IdentityFile(Path dataDirectory) {
        this.file = dataDirectory.resolve(NAME);
    }

    public boolean exists() {
        return Files.exists(file);
    }

    Identity read() throws IOException, StartRefusedException {
        Properties p = new Properties();
        try (Reader reader = Files.newBufferedReader(file)) {
            p.load(reader);
        } catch (CharacterCodingException e) {
            throw new StartRefusedException(file + " is corrupt: it is not valid UTF-8", e);
        } catch (IllegalArgumentException e) {
            throw new StartRefusedException(file + " is corrupt: " + e.getMessage(), e);
        }
        String format = p.getProperty("format", "");
        if (!format.equals(FORMAT)) {
            throw new StartRefusedException(
                    file + " is corrupt, or was written by a newer Cairn, which you should start instead:"
                            + " it has format '" + format
                            + "', but this Cairn reads " + FORMAT);
        }
        try {
            Identity identity = decode(p);
            if (!checksum(identity).equals(p.getProperty("checksum"))) {
                throw new StartRefusedException(file + " is corrupt: its checksum is wrong");
            }
            return identity;
        } catch (IllegalArgumentException | NullPointerException | IndexOutOfBoundsException e) {
            throw new StartRefusedException(file + " is corrupt: " + e.getMessage(), e);
        }
    }

    private static Identity decode(Properties p) {
        List<Participant> initialMembers = new ArrayList<>();
        int count = Integer.parseInt(p.getProperty("founders"));
        for (int i = 0; i < count; i++) {
            String[] parts = p.getProperty("founder." + i).split(" ", 3);
            initialMembers.add(
                    new Participant(HexFormat.fromHexDigitsToLong(parts[0]), parts[1], parts[2].equals("voter")));
        }
        return new Identity(
                HexFormat.fromHexDigitsToLong(p.getProperty("id")),
                p.getProperty("name"),
                p.getProperty("token"),
                Phase.valueOf(p.getProperty("phase")),
                HexFormat.fromHexDigitsToLong(p.getProperty("cluster")),
                initialMembers,
                Long.parseLong(p.getProperty("incarnation")),
                HexFormat.fromHexDigitsToLong(p.getProperty("claim", "0")));
    }

    private static Properties encode(Identity identity) {
        Properties p = new Properties();
        p.setProperty("format", FORMAT);
        p.setProperty("id", HexFormat.of().toHexDigits(identity.id()));
        p.setProperty("name", identity.name());
        p.setProperty("token", identity.token());
        p.setProperty("phase", identity.phase().name());
        p.setProperty("cluster", HexFormat.of().toHexDigits(identity.clusterId()));
        p.setProperty("incarnation", Long.toString(identity.incarnation()));
        if (identity.claim() != 0) {
            p.setProperty("claim", HexFormat.of().toHexDigits(identity.claim()));
        }
        p.setProperty("founders", Integer.toString(identity.initialMembers().size()));
        for (int i = 0; i < identity.initialMembers().size(); i++) {
            Participant f = identity.initialMembers().get(i);
            p.setProperty(
                    "founder." + i,
                    HexFormat.of().toHexDigits(f.id()) + " " + f.address() + " " + (f.voter() ? "voter" : "listener"));
        }
        return p;
    }

    private static String checksum(Identity identity) {
        CRC32C crc = new CRC32C();
        crc.update(text(identity).getBytes(StandardCharsets.UTF_8));
        return Long.toHexString(crc.getValue());
    }

    /**
     * Returns the input of the checksum. Existing files depend on this exact text, so it must not be built from the
     * {@code toString} of another class.
     */
    private static String text(Identity i) {
        String members = i.initialMembers().stream()
                .map(m -> "Participant[id=" + m.id() + ", address=" + m.address() + ", voter=" + m.voter() + "]")
                .collect(Collectors.joining(", ", "[", "]"));
        String text = "Identity[id=" + i.id() + ", name=" + i.name() + ", token=" + i.token() + ", phase="
                + i.phase().name()
                + ", clusterId=" + i.clusterId() + ", founders=" + members + ", incarnation="
                + i.incarnation();
        return i.claim() == 0 ? text + "]" : text + ", claim=" + i.claim() + "]";
    }

    public void write(Identity identity) throws IOException {
        Properties p = encode(identity);
        p.setProperty("checksum", checksum(identity));
        StringWriter text = new StringWriter();
        p.store(text, "Identity of this data directory. Never edit or copy it.");
        Path next = file.resolveSibling("identity.tmp");
        DurableFiles.write(next, text.toString().getBytes(StandardCharsets.UTF_8));
        CrashPoint.IDENTITY_WRITTEN.reached();
        DurableFiles.rename(next, file);
        CrashPoint.IDENTITY_RENAMED.reached();
        DurableFiles.sync(DurableFiles.parent(file));
    }
}

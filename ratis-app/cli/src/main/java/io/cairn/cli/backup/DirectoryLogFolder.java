package io.cairn.cli.backup;

import io.cairn.api.shipping.ShippedFile;
import io.cairn.common.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/** A shipped log in a local directory of backups. */
record DirectoryLogFolder(DirectoryBackups backups, Path directory) implements LogFolder {
    @Override
    public String locate(String name) {
        return directory.resolve(name).toString();
    }

    @Override
    public void scan(String after, Visitor visitor) throws IOException {
        if (Files.isDirectory(directory)) {
            for (String name : DurableFiles.names(directory)) {
                if (name.compareTo(after) > 0 && !visitor.visit(name)) {
                    return;
                }
            }
        }
    }

    @Override
    public Optional<byte[]> read(String name) throws UnreadableFileException {
        try (InputStream in = Files.newInputStream(directory.resolve(name))) {
            return Optional.of(in.readNBytes(ShippedFile.BYTES_MAX));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw new UnreadableFileException(e);
        }
    }

    @Override
    public void write(String name, byte[] content) throws IOException {
        Path next = backups.writeTemporary(content);
        try {
            if (!Files.isDirectory(directory)) {
                DurableFiles.createDirectories(directory);
            }
            DurableFiles.rename(next, directory.resolve(name));
        } finally {
            Files.deleteIfExists(next);
        }
        DurableFiles.sync(directory);
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(directory.resolve(name));
    }
}

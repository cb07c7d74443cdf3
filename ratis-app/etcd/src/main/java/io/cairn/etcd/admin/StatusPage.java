package io.cairn.etcd.admin;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import java.util.function.Supplier;

/**
 * {@code cairn.v1.Admin/Status} as JSON for the HTTP port, where it is available even while the client port is closed.
 * Thread-safe.
 */
public final class StatusPage implements Supplier<String> {
    private static final JsonFormat.Printer PRINTER =
            JsonFormat.printer().preservingProtoFieldNames().alwaysPrintFieldsWithNoPresence();

    private final AdminService admin;

    public StatusPage(AdminService admin) {
        this.admin = admin;
    }

    @Override
    public String get() {
        try {
            return PRINTER.print(admin.status()) + "\n";
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}

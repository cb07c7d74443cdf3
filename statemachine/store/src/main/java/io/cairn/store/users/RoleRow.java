package io.cairn.store.users;

import io.cairn.common.Bytes;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.Permission;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A stored role, without its name: {@code count (type:byte key end)*}.
 *
 * @param permissions the permissions, ascending by key; permissions with the same key are in the order granted
 */
public record RoleRow(List<Permission> permissions) {
    static final RoleRow EMPTY = new RoleRow(List.of());

    private static final Permission.Type[] TYPES = Permission.Type.values();

    public RoleRow {
        permissions = List.copyOf(permissions);
    }

    RoleRow with(Permission granted) {
        List<Permission> next = new ArrayList<>(permissions);
        int index = indexOf(granted);
        if (index < 0) {
            next.add(granted);
            next.sort(Comparator.comparing(Permission::key));
        } else {
            next.set(index, granted);
        }
        return new RoleRow(next);
    }

    /**
     * Returns the index of the permission with the same range, or -1. As in etcd, only the first permission with that
     * key is checked.
     */
    private int indexOf(Permission granted) {
        for (int i = 0; i < permissions.size(); i++) {
            Permission known = permissions.get(i);
            if (known.key().compareTo(granted.key()) >= 0) {
                return known.hasRange(granted.key(), granted.end()) ? i : -1;
            }
        }
        return -1;
    }

    RoleRow without(Bytes key, Bytes end) {
        return new RoleRow(
                permissions.stream().filter(p -> !p.hasRange(key, end)).toList());
    }

    public byte[] encode() {
        ByteWriter out = new ByteWriter().writeVarint(permissions.size());
        for (Permission permission : permissions) {
            out.writeByte(permission.type().ordinal())
                    .writeBytes(permission.key())
                    .writeBytes(permission.end());
        }
        return out.toArray();
    }

    static RoleRow decode(ByteReader in) {
        List<Permission> permissions = new ArrayList<>();
        for (int left = in.readCount(); left > 0; left--) {
            int type = in.readByte();
            if (type >= TYPES.length) {
                throw new IllegalArgumentException("permission type " + type);
            }
            permissions.add(new Permission(TYPES[type], in.readBytes(), in.readBytes()));
        }
        return new RoleRow(permissions);
    }
}

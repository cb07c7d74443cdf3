package io.cairn.store;

import io.cairn.store.auth.Access;
import io.cairn.store.engine.ReadSnapshot;
import io.cairn.store.engine.StoreMetadata;
import io.cairn.store.machine.MachineState;

/** The state visible to readers: a RocksDB snapshot and its metadata. */
record PublishedState(ReadSnapshot pin, StoreMetadata metadata, Access access, MachineState machine) {}

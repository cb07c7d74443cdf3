package io.cairn.testkit;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Marks a test that runs a real etcd, from {@code -Dcairn.etcd.bin=<directory of etcd and etcdctl>}. Such tests belong to the long tier,
 * because etcd has to be compiled first.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Tag("slow")
@EnabledIfSystemProperty(
        named = RealEtcd.BIN,
        matches = ".+",
        disabledReason = "SKIPPED: Cairn was NOT compared with etcd; pass -D" + RealEtcd.BIN + "=<directory>")
public @interface RequiresEtcd {}

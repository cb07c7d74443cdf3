package io.cairn.server;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.AccessibleObject;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Dependency rules within and between the modules of a peer; Maven enforces the coarse ones. */
class ArchitectureTest {
    private static JavaClasses all;

    @BeforeAll
    static void importClasses() {
        all = new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .withImportOption(location -> !location.contains("-tests.jar"))
                .importPackages(
                        "io.cairn.common", "io.cairn.statemachine", "io.cairn.log", "io.cairn.etcd", "io.cairn.server");
    }

    /** A rule that matches no classes would pass vacuously. */
    @Test
    void shouldSeeTheModules() {
        assertTrue(all.contain("io.cairn.log.ratis.RatisLog"));
        assertTrue(all.contain("io.cairn.statemachine.store.Store"));
    }

    @Test
    void shouldKeepRatisInsideTheAdapter() {
        noClasses()
                .that(resideInAPackage("io.cairn..").and(outside("io.cairn.log.ratis..")))
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.apache.ratis..")
                .because("ratis/ is the only importer of Ratis and of what it shades")
                .check(all);
    }

    @Test
    void shouldKeepRatisOutOfWhatTheAdapterShows() {
        noClasses()
                .that()
                .areInterfaces()
                .and()
                .arePublic()
                .and()
                .resideInAnyPackage("io.cairn.log.ratis", "io.cairn.log.raft")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.apache.ratis..")
                .check(all);
    }

    @Test
    void shouldKeepReflectionInOneClass() {
        noClasses()
                .that()
                .doNotHaveFullyQualifiedName("io.cairn.log.ratis.repair.RatisInternals")
                .should()
                .dependOnClassesThat()
                .areAssignableTo(AccessibleObject.class)
                .orShould()
                .callMethod(MethodHandles.class, "privateLookupIn", Class.class, MethodHandles.Lookup.class)
                .orShould()
                .dependOnClassesThat()
                .resideInAPackage("sun.misc..")
                .because("private members are resolved and checked when a peer starts")
                .check(all);
    }

    @Test
    void shouldKeepGrpcInsideTheClientPort() {
        noClasses()
                .that(outside("io.cairn.etcd.."))
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.grpc..")
                .because("peers have their own protocol")
                .check(all);
    }

    /** Shading leaves these two to the program, and Hadoop brings SLF4J 1.7 and Dropwizard Metrics 3.2. */
    @Test
    void shouldKeepToOlderInterfacesOfSharedLibraries() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.slf4j.spi..")
                .orShould()
                .callMethod(MetricRegistry.class, "registerGauge", String.class, Gauge.class)
                .orShould()
                .callMethod(Timer.class, "update", Duration.class)
                .check(all);
    }

    @Test
    void shouldKeepRocksDbInsideTheStore() {
        noClasses()
                .that(outside("io.cairn.statemachine.store.."))
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.rocksdb..")
                .check(all);
    }

    @Test
    void shouldKeepTheStateMachineFreeOfTheWorld() {
        noClasses()
                .that()
                .resideInAPackage("io.cairn.statemachine..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "org.apache.ratis..",
                        "io.grpc..",
                        "com.google.protobuf..",
                        "io.cairn.log..",
                        "io.cairn.api..",
                        "java.net..")
                .because("what is replicated must compute alike on every peer")
                .check(all);
    }

    @Test
    void shouldGiveCommandsNeitherClockNorChance() {
        noClasses()
                .that()
                .resideInAnyPackage("io.cairn.statemachine.command..", "io.cairn.statemachine.store..")
                .should()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.util.Random")
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.security.SecureRandom")
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "nanoTime")
                .check(all);
    }

    @Test
    void shouldHaveNoCyclesBetweenPackages() {
        slices().matching("io.cairn.server.(*)..").should().beFreeOfCycles().check(all);
        slices().matching("io.cairn.etcd.(*)..").should().beFreeOfCycles().check(all);
        slices().matching("io.cairn.log.(*)..").should().beFreeOfCycles().check(all);
        slices().matching("io.cairn.log.ratis.(*)").should().beFreeOfCycles().check(all);
        slices().matching("io.cairn.statemachine.(*)..")
                .should()
                .beFreeOfCycles()
                .check(all);
    }

    @Test
    void shouldLetNoPartDependOnTheCodeThatAssemblesIt() {
        for (String assembly : List.of("io.cairn.server", "io.cairn.etcd")) {
            noClasses()
                    .that(inPackagesBelow(assembly))
                    .should()
                    .dependOnClassesThat()
                    .resideInAPackage(assembly)
                    .check(all);
        }
        noClasses()
                .that(outside("io.cairn.log.node", "io.cairn.server"))
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.cairn.log.node")
                .check(all);
    }

    @Test
    void shouldKeepRepairsIndependentOfTheAdapter() {
        noClasses()
                .that(inPackagesBelow("io.cairn.log.ratis"))
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.cairn.log.ratis")
                .check(all);
    }

    @Test
    void shouldLogThroughSlf4j() {
        noClasses()
                .that()
                .doNotHaveSimpleName("GrpcLogFilter")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("java.util.logging..", "ch.qos.logback..", "org.apache.log4j..")
                .check(all);
    }

    @Test
    void shouldSealClassesOrMakeThemFinal() {
        classes()
                .that()
                .areTopLevelClasses()
                .and()
                .areNotInterfaces()
                .and()
                .areNotEnums()
                .and(isNotSealed())
                .and()
                .haveSimpleNameNotEndingWith("package-info")
                .and(notExtendedHere())
                .should()
                .haveModifier(com.tngtech.archunit.core.domain.JavaModifier.FINAL)
                .check(all);
    }

    private static DescribedPredicate<JavaClass> outside(String... packages) {
        return DescribedPredicate.not(resideInAnyPackage(packages));
    }

    private static DescribedPredicate<JavaClass> inPackagesBelow(String root) {
        return resideInAPackage(root + "..").and(DescribedPredicate.not(resideInAPackage(root)));
    }

    private static DescribedPredicate<JavaClass> isNotSealed() {
        return DescribedPredicate.describe("not sealed", c -> !c.reflect().isSealed());
    }

    private static DescribedPredicate<JavaClass> notExtendedHere() {
        return DescribedPredicate.describe(
                "without subclasses", c -> c.getSubclasses().isEmpty());
    }
}

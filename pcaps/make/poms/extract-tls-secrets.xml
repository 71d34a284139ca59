<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>kafkashark.lab</groupId>
  <artifactId>extract-tls-secrets</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <dependencies>
    <dependency>
      <groupId>name.neykov</groupId>
      <artifactId>extract-tls-secrets</artifactId>
      <version>4.0.0</version>
      <!-- The jar is self-contained. Its POM names a tools.jar that JDKs no longer have. -->
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>
</project>

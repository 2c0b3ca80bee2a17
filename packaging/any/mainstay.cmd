@rem Runs Mainstay with the Java 25 (or newer) in JAVA_HOME or PATH.
@setlocal
@set "java=java"
@if defined JAVA_HOME set "java=%JAVA_HOME%\bin\java"
@"%java%" -Xmx2g --enable-native-access=ALL-UNNAMED -cp "%~dp0lib\*;%~dp0lib\server\*" dev.mainstay.cli.Main %*

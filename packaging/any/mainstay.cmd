@rem Runs Mainstay with the Java 25 (or newer) in JAVA_HOME or PATH.
@setlocal
@set "java=java"
@if defined JAVA_HOME set "java=%JAVA_HOME%\bin\java"
@"%java%" -Xmx2g -cp "%~dp0lib\*" dev.mainstay.cli.Main %*

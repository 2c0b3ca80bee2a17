@import java.util.List
@param List<String> values
@param String chosen = ""
@for(String value : values)<option selected="${value.equals(chosen)}">${value}</option>@endfor
